// The summary of a backup, for people and for programs. Pure.
import { sizeText } from '../system/size.ts';
import type { DataState } from '../zookeeper/data/state.ts';
import { zxidText } from '../zookeeper/data/zxid.ts';
import type { Manifest } from './archive/manifest.ts';

export type Point = DataState['last'];

export function pointJson({ zxid, timeMs }: Point): Manifest['last'] {
  return { zxid: zxidText(zxid), time: timeMs === undefined ? null : new Date(timeMs).toISOString() };
}

export function pointText(point: Point): string {
  const { zxid, time } = pointJson(point);
  return time === null ? `zxid ${zxid}` : `zxid ${zxid} (${time})`;
}

export function stateText({ snapshot, last }: DataState): string {
  const base = snapshot ? `${snapshot.name} (${snapshot.znodes} znodes) and ` : '';
  return `${base}transactions up to ${pointText(last)}`;
}

/** Whose it is, and up to where it goes. */
export function summaryText({ host, id, snapshot, last }: Manifest, bytes: number): string {
  const server = id === null ? host : `server ${id}, ${host}`;
  const from = snapshot ?? 'the first transaction';
  const made = last.time === null ? '' : ` of ${last.time}`;
  return `${sizeText(bytes)} of ${server}, from ${from} to zxid ${last.zxid}${made}`;
}

export function ageText(ms: number): string {
  const seconds = Math.max(0, Math.round(ms / 1000));
  if (seconds < 120) return `${seconds} seconds`;
  if (seconds < 7_200) return `${Math.round(seconds / 60)} minutes`;
  return seconds < 172_800 ? `${Math.round(seconds / 3_600)} hours` : `${Math.round(seconds / 86_400)} days`;
}
