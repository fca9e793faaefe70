// A source with all its mistakes in it, each behind a switch (mutant schemata; Untch, Offutt and Harrold, 1993). So a test
// can run again with another mistake, without loading anything again. The switch is in runner.ts.
import type { Mistake } from './mistakes.ts';
import { childrenOf, type Node, parse } from './syntax.ts';

export interface NumberedMistake extends Mistake {
  readonly id: number;
}

/** The result calls the global `makesMistake(id)` wherever a mistake can be made. */
export function instrument(source: string, mistakes: readonly NumberedMistake[]): string {
  const tree = parse(source);
  const insertions = mistakes.flatMap((mistake) => {
    const { start, end } = expressionAround(mistake, tree);
    const wrong = source.slice(start, mistake.start) + mistake.text + source.slice(mistake.end, end);
    return [
      { at: start, length: end - start, text: `(makesMistake(${mistake.id}) ? (${wrong}) : ` },
      { at: end, length: source.length, text: ')' },
    ];
  });
  // From the end, and inner expressions first.
  return insertions
    .toSorted((one, other) => other.at - one.at || one.length - other.length)
    .reduce((result, { at, text }) => result.slice(0, at) + text + result.slice(at), source);
}

/** The smallest one that means the same in parentheses: not a method without its call, or a part of `a?.b.c`. */
function expressionAround({ start, end }: Mistake, tree: Node): Node {
  const descend = (node: Node, found: Node, isInChain: boolean): Node => {
    const child = childrenOf(node).find((each) => each.start <= start && end <= each.end);
    if (!child) return found;
    const isLink = node.type === 'ChainExpression' || (isInChain && child.start === node.start);
    const isName = [node.callee, node.property, node.key].includes(child);
    const isExpression = /(?:Expression|Literal|Identifier)$/.test(child.type);
    return descend(child, isExpression && !isLink && !isName ? child : found, isLink);
  };
  return descend(tree, tree, false);
}
