// Whether server lines publish a client address (`...:participant;0.0.0.0:2181`). Curator replaces its connect string
// with published addresses, which breaks clients behind TLS or a proxy. An existing ensemble keeps its format, because
// earlier releases open no client port without one. Pure.
import { parseServerLine } from '../settings/server-line.ts';
import { type Servers, withoutClientAddress } from './configuration.ts';

export function hasClientAddress(line: string): boolean {
  return parseServerLine(line)?.client !== undefined;
}

/** A new member's line in the format that the ensemble already uses. */
export function inFormatOf(servers: Servers, line: string): string {
  return [...servers.values()].some(hasClientAddress) ? line : withoutClientAddress(line);
}
