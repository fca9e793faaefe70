// Searches a model of a ZooKeeper ensemble for a sequence of steps that loses data or causes an outage. An exploration sets
// the starting state and the possible faults, and `product` runs the toolkit's real startup code. The search is breadth
// first, so that a counterexample has the fewest steps, or a random walk.
import type { Action } from './model/actions.ts';
import { propagate } from './model/election.ts';
import { idOf, intern } from './model/intern.ts';
import { checkServing, type Exception, type Step, type Violation } from './model/invariants.ts';
import type { Product } from './model/product.ts';
import { initialState, maxWrite, type State } from './model/state.ts';
import { podStarts, progress } from './model/steps.ts';

export interface Exploration {
  /** The actions that lead to the starting state. The servers settle before each action. */
  readonly setup: readonly Action[];
  /** Actions that can happen at any point, each up to its limit. `--extra` raises the first limit. */
  readonly budgets: readonly (readonly [limit: number, action: Action])[];
  /** A Kubernetes controller's steps, such as a rolling update. They can happen at any point. */
  readonly controller?: Action;
  /**
   * Each of these actions runs when nothing else is left to happen. After the last one, all replicas must serve.
   * Without a procedure, only the safety invariants are checked.
   */
  readonly procedure?: readonly Action[];
  /** The documented fix if a replica is not serving after the procedure. */
  readonly remedy?: Action;
  /** How often the remedy may be applied. Each fault that `--extra` adds allows one more. */
  readonly maxRemedies?: number;
  /** The documented exceptions that can occur. Any other violation is a counterexample. */
  readonly exceptions?: readonly Exception[];
}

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
  /** The shortest sequence of steps that leads to each distinct violation. */
  readonly counterexamples: ReadonlyMap<string, readonly string[]>;
}

interface Node extends Step {
  readonly parent: Node | undefined;
  /** How often each budgeted action may still happen. */
  readonly remaining: readonly number[];
  /** The number of procedure actions and remedies that have been applied. */
  readonly position: number;
}

const defaultMaxRemedies = 5;

export function explore(
  product: Product,
  original: Exploration,
  { extra = 0, maxStates = 1_000_000, maxCounterexamples = 1 }: Limits = {},
): Result {
  const exploration = withExtraFaults(original, extra);
  let last = startingNode(product, exploration);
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
  // A Map iterator also visits the entries that are added during the iteration, so the map doubles as the queue.
  for (last of nodes.values()) {
    if (nodes.size > maxStates || counterexamples.size >= maxCounterexamples) return result(false);
    for (const next of successors(last, product, exploration)) {
      const { violation } = next;
      if (!violation) keepFirst(nodes, keyOf(next), next);
      else if (isAllowed(violation, exploration)) exceptions.add(violation.exception);
      else keepFirst(counterexamples, describe(violation), pathTo(next));
    }
  }
  return result(true);
}

/**
 * Follows a single path, which can reach deeper states than the breadth-first search.
 * @param choices each number selects one of the possible next steps
 * @returns the steps and the violation that they lead to, or undefined if there is no violation
 */
export function walk(
  product: Product,
  exploration: Exploration,
  choices: readonly number[],
): readonly string[] | undefined {
  let node = startingNode(product, exploration);
  for (const choice of choices) {
    const candidates = successors(node, product, exploration);
    for (const candidate of candidates) {
      const { violation } = candidate;
      if (violation && !isAllowed(violation, exploration)) return [...pathTo(candidate), describe(violation)];
    }
    // Many partial surveys lead to the same state, and would otherwise crowd out the other steps.
    const distinct = new Map(
      candidates.filter(({ violation }) => !violation).map((next) => [keyOf(next), next]),
    );
    distinct.delete(keyOf(node));
    const next = [...distinct.values()][choice % distinct.size];
    if (!next || next.state.nextWrite > maxWrite) break;
    node = next;
  }
  return undefined;
}

function withExtraFaults(exploration: Exploration, extra: number): Exploration {
  const { budgets, maxRemedies = defaultMaxRemedies } = exploration;
  return {
    ...exploration,
    budgets: budgets.map(([limit, action], index) => [index === 0 ? limit + extra : limit, action]),
    maxRemedies: maxRemedies + extra,
  };
}

function startingNode(product: Product, { setup, budgets }: Exploration): Node {
  const state = setup.reduce((before, action, index) => {
    const [step] = action(settle(before, product), product);
    if (!step) throw new Error(`action ${index + 1} of the setup is not possible`);
    return canonical(step.state);
  }, initialState);
  const remaining = budgets.map(([limit]) => limit);
  return { name: 'setup', state, parent: undefined, remaining, position: 0 };
}

function isAllowed(
  violation: Violation,
  { exceptions = [] }: Exploration,
): violation is Violation & { exception: Exception } {
  return violation.exception !== undefined && exceptions.includes(violation.exception);
}

function successors(parent: Node, product: Product, exploration: Exploration): readonly Node[] {
  const { state, remaining } = parent;
  const { budgets, controller, procedure } = exploration;
  const automatic = [
    ...progress(state, product),
    ...podStarts(state, product),
    ...(controller?.(state, product) ?? []),
  ].map((step) => childOf(parent, step));
  const budgeted = budgets.flatMap(([, action], index) => {
    const left = remaining[index];
    if (!left) return [];
    return action(state, product).map((step) => ({
      ...childOf(parent, step),
      remaining: remaining.with(index, left - 1),
    }));
  });
  const isOperatorsTurn = procedure && automatic.every((next) => keyOf(next) === keyOf(parent));
  return [...(isOperatorsTurn ? operatorSteps(parent, product, exploration) : automatic), ...budgeted];
}

/** The operator takes the next action of the procedure, and after the last one applies the remedy if there is an outage. */
function operatorSteps(
  parent: Node,
  product: Product,
  { procedure = [], remedy, maxRemedies = defaultMaxRemedies }: Exploration,
): readonly Node[] {
  const { state, position } = parent;
  const outage = checkServing(state);
  const appliesRemedy = outage && position < procedure.length + maxRemedies;
  const action = procedure[position] ?? (appliesRemedy ? remedy : undefined);
  const steps = action?.(state, product) ?? [];
  if (steps.length > 0) return steps.map((step) => ({ ...childOf(parent, step), position: position + 1 }));
  const failed: Violation = { invariant: 'outage', detail: `action ${position + 1} of the procedure fails` };
  const violation = position < procedure.length ? failed : outage;
  return [childOf(parent, { name: 'nothing more happens', state, violation })];
}

function childOf(parent: Node, { name, state, violation }: Step): Node {
  const { remaining, position } = parent;
  return { name, state: canonical(state), violation, parent, remaining, position };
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
