// The syntax tree of a TypeScript source.
import { parseAst } from 'vitest/node';

/** Every node has a type and a place, counted in characters. */
export interface Node {
  readonly type: string;
  readonly start: number;
  readonly end: number;
  readonly [field: string]: unknown;
}

export function isNode(value: unknown): value is Node {
  return typeof value === 'object' && value !== null && 'type' in value && 'start' in value;
}

export function childrenOf(node: Node): readonly Node[] {
  return Object.values(node).flat().filter(isNode);
}

/** Throws if the source is not TypeScript. */
export function parse(source: string): Node {
  return { ...parseAst(source, { lang: 'ts' }) };
}
