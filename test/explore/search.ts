// Breadth-first search of an exploration, so that a counterexample has the fewest steps.
import type { Action } from './model/actions.ts';
import { propagate } from './model/election.ts';
import { idOf, intern } from './model/intern.ts';
import { checkServing, type Exception, type Step, type Violation } from './model/invariants.ts';
import type { Product } from './model/product.ts';
import { initialState, type State } from './model/state.ts';
import { podStarts, progress } from './model/steps.ts';

export interface Exploration {
  /** Leads to the starting state along one path. The servers settle between these actions. */
  readonly setup: readonly Action[];
  /** How often each action can happen, at any point. `--extra` raises the first budget. */
  readonly budgets: readonly (readonly [limit: number, action: Action])[];
  /**
   * Each of these actions runs when nothing else is left to happen. After the last one, all replicas must serve.
   * Without a procedure, only the safety invariants are checked.
   */
  readonly procedure?: readonly Action[];
  /** The documented fix if a replica is not serving after the procedure. */
  readonly remedy?: Action;
  /** The documented exceptions that can occur. Any other is a counterexample. */
  readonly exceptions?: readonly Exception[];
}

const maxRemedies = 5;

export interface Limits {
  readonly extra?: number;
  readonly maxStates?: number;
  readonly maxCounterexamples?: number;
}

export interface Result {
  readonly states: number;
  readonly depth: number;
  readonly isExhaustive: boolean;
  readonly exceptions: readonly Exception[];
  /** The shortest steps to each distinct violation. */
  readonly counterexamples: ReadonlyMap<string, readonly string[]>;
}

interface Node extends Step {
  readonly parent: Node | undefined;
  readonly remaining: readonly number[];
  /** How many actions of the procedure are done. */
  readonly position: number;
}

export function explore(
  product: Product,
  exploration: Exploration,
  { extra = 0, maxStates = 1_000_000, maxCounterexamples = 1 }: Limits = {},
): Result {
  const state = exploration.setup.reduce((before, action, index) => {
    const [step] = action(settle(before, product), product);
    if (!step) throw new Error(`action ${index + 1} of the setup is not possible`);
    return canonical(step.state);
  }, initialState);
  const remaining = exploration.budgets.map(([limit], index) => (index === 0 ? limit + extra : limit));
  let last: Node = { name: 'setup', state, parent: undefined, remaining, position: 0 };
  const nodes = new Map([[keyOf(last), last]]);
  const exceptions = new Set<Exception>();
  const counterexamples = new Map<string, readonly string[]>();
  const result = (isExhaustive: boolean): Result => ({
    states: nodes.size,
    depth: pathTo(last).length,
    isExhaustive,
    exceptions: [...exceptions].sort(),
    counterexamples,
  });
  // Iteration includes the entries that are added meanwhile.
  for (last of nodes.values()) {
    if (nodes.size > maxStates || counterexamples.size >= maxCounterexamples) return result(false);
    for (const next of successors(last, product, exploration)) {
      const { violation } = next;
      if (!violation) keepFirst(nodes, keyOf(next), next);
      else if (violation.exception && exploration.exceptions?.includes(violation.exception))
        exceptions.add(violation.exception);
      else keepFirst(counterexamples, describe(violation), pathTo(next));
    }
  }
  return result(true);
}

function successors(
  parent: Node,
  product: Product,
  { budgets, procedure, remedy }: Exploration,
): readonly Node[] {
  const { state } = parent;
  const nodesOf = (steps: readonly Step[], remaining = parent.remaining, position = parent.position) =>
    steps.map(({ name, state, violation }) => ({
      name,
      state: canonical(state),
      violation,
      parent,
      remaining,
      position,
    }));
  const automatic = nodesOf([...progress(state, product), ...podStarts(state, product)]);
  const budgeted = budgets.flatMap(([, action], index) => {
    const left = parent.remaining[index];
    return left ? nodesOf(action(state, product), parent.remaining.with(index, left - 1)) : [];
  });
  if (!procedure || automatic.some((next) => keyOf(next) !== keyOf(parent)))
    return [...automatic, ...budgeted];
  const { remaining, position } = parent;
  const outage = checkServing(state);
  const action =
    procedure[position] ?? (outage && position < procedure.length + maxRemedies ? remedy : undefined);
  const steps = action?.(state, product) ?? [];
  if (steps.length > 0) return [...nodesOf(steps, remaining, position + 1), ...budgeted];
  const failed: Violation = { invariant: 'outage', detail: `action ${position + 1} of the procedure fails` };
  const violation = position < procedure.length ? failed : outage;
  return [...nodesOf([{ name: 'nothing more happens', state, violation }]), ...budgeted];
}

function keepFirst<T>(map: Map<string, T>, key: string, value: T): void {
  if (!map.has(key)) map.set(key, value);
}

function settle(state: State, product: Product): State {
  const [step] = progress(state, product);
  return step ? settle(canonical(step.state), product) : state;
}

function canonical(state: State): State {
  return intern(propagate(state));
}

function keyOf({ state, remaining, position }: Node): string {
  return [idOf(state), position, ...remaining].join();
}

function pathTo({ parent, name }: Node): readonly string[] {
  return parent ? [...pathTo(parent), name] : [];
}

function describe({ invariant, detail, exception }: Violation): string {
  return `${invariant}: ${detail}${exception ? ` (${exception})` : ''}`;
}
