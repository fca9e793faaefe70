// Small mistakes as people make them in TypeScript: a condition that always holds, another operator, a line that is missing.
import { childrenOf, isNode, type Node, parse } from './syntax.ts';

/** A part of a text, and what stands there instead. */
export interface Mistake {
  readonly start: number;
  readonly end: number;
  readonly text: string;
}

const others: Readonly<Record<string, string>> = {
  true: 'false',
  false: 'true',
  "'true'": "'false'",
  "'false'": "'true'",
  "'yes'": "'no'",
  "'no'": "'yes'",
  "'error'": "'warning'",
  '<': '<=',
  '<=': '<',
  '>': '>=',
  '>=': '>',
  '+': '-',
  '-': '+',
  '*': '/',
  '/': '*',
  some: 'every',
  every: 'some',
  findLast: 'find',
  min: 'max',
  max: 'min',
  floor: 'ceil',
  ceil: 'floor',
};

/** Their result can be what they are called on. */
const refining = new Set([
  'filter',
  'trim',
  'toLowerCase',
  'toUpperCase',
  'toSorted',
  'replace',
  'replaceAll',
]);

/** What is said about a problem; the golden files have it. */
const wording = new Set(['message', 'fix', 'reason']);

function nodesIn(node: Node): readonly Node[] {
  const isType = node.type.startsWith('TS') && !isNode(node.expression);
  const isWording = node.type === 'Property' && isNode(node.key) && wording.has(String(node.key.name));
  if (isType || isWording || node.type === 'ImportDeclaration') return [];
  return [node, ...childrenOf(node).flatMap(nodesIn)];
}

/** A condition that always or never holds; each part of it, when it has parts. */
function wrongConditions({ start, end, type, operator, left, right }: Node): readonly Mistake[] {
  const both = ['true', 'false'].map((text) => ({ start, end, text }));
  if (type !== 'LogicalExpression' || operator === '??' || !isNode(left) || !isNode(right)) return both;
  // One part decides it, so that is the same mistake for each.
  const deciding = String(operator === '||');
  const inParts = [left, right].flatMap(wrongConditions).filter(({ text }) => text !== deciding);
  return [...both.filter(({ text }) => text === deciding), ...inParts];
}

function mistakesAt(node: Node, source: string): readonly Mistake[] {
  const textOf = ({ start, end }: Node) => source.slice(start, end);
  const { type, start, end, operator, left, right, test, argument, callee, expression } = node;
  const exchanged = (place: { start: number; end: number }, text: string) =>
    Object.hasOwn(others, text) ? [{ start: place.start, end: place.end, text: String(others[text]) }] : [];
  if (type === 'LogicalExpression' && operator === '??' && isNode(left))
    return [{ start, end, text: textOf(left) }];
  if (type === 'LogicalExpression' || (type === 'UnaryExpression' && operator === '!'))
    return wrongConditions(node);
  if (type === 'BinaryExpression' && isNode(left) && isNode(right)) {
    const offset = left.end + source.slice(left.end, right.start).indexOf(String(operator));
    const place = { start: offset, end: offset + String(operator).length };
    return [
      ...(/[=<>]/.test(String(operator)) ? wrongConditions(node) : []),
      ...exchanged(place, String(operator)),
    ];
  }
  if ((type === 'IfStatement' || type === 'ConditionalExpression') && isNode(test))
    return wrongConditions(test);
  if (type === 'SpreadElement' && isNode(argument))
    return [{ start: argument.start, end: argument.end, text: '[]' }];
  if (type === 'ExpressionStatement' && isNode(expression))
    return [{ start: expression.start, end: expression.end, text: 'undefined' }];
  if (type === 'CallExpression' && isNode(callee) && isNode(callee.object) && isNode(callee.property)) {
    const name = textOf(callee.property);
    return refining.has(name)
      ? [{ start, end, text: textOf(callee.object) }]
      : exchanged(callee.property, name);
  }
  if (type !== 'Literal') return [];
  const text = textOf(node);
  const unbound = [text.replace(/^\/\^/, '/'), text.replace(/\$(\/\w*)$/, '$1')].filter(
    (each) => each !== text,
  );
  return 'regex' in node ? unbound.map((each) => ({ start, end, text: each })) : exchanged(node, text);
}

/** Every mistake that is made in a source, one at a time. */
export function mistakesIn(source: string): readonly Mistake[] {
  const nodes = nodesIn(parse(source));
  const found = nodes.flatMap((node) => mistakesAt(node, source));
  // Those of a condition are found again at its parts, with the ones that are the same mistake.
  const decided = new Set<string>();
  for (const node of nodes)
    if (node.type === 'LogicalExpression' && node.operator !== '??')
      for (const part of [node.left, node.right].filter(isNode))
        decided.add(`${part.start} ${part.end} ${node.operator === '||'}`);
  const unique = new Map(
    found.map((mistake) => [`${mistake.start} ${mistake.end} ${mistake.text}`, mistake]),
  );
  return [...unique].filter(([key]) => !decided.has(key)).map(([, mistake]) => mistake);
}
