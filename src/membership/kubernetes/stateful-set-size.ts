// Reads from an answer of the API server of Kubernetes how many pods a StatefulSet is to have. Pure; stateful-set.ts asks.
import { quote } from '../../problem.ts';

export type NoSize =
  /** The API server does not answer, or not clearly: the members stay as they are until it does. */
  | { readonly kind: 'unknown'; readonly why: string }
  /** The StatefulSet is being deleted, or is scaled to 0: no member joins or leaves for that. */
  | { readonly kind: 'ending'; readonly why: string }
  /** There is no API server to ask: a server joins because it is started, and leaves by `zk-member leave`. */
  | { readonly kind: 'none' };

export type StatefulSetSize =
  | NoSize
  | { readonly kind: 'replicas'; readonly firstOrdinal: number; readonly count: number };

export interface Answer {
  readonly status: number;
  readonly body: string;
}

export function readAnswer(name: string, { status, body }: Answer): StatefulSetSize {
  const object = parse(body);
  if (status === 200) return readSize(name, object);
  // A proxy answers 404 too, and has no such reason.
  if (status === 404 && object?.reason === 'NotFound')
    return { kind: 'ending', why: `there is no StatefulSet ${name}` };
  const message = typeof object?.message === 'string' ? `, ${quote(object.message)}` : '';
  const need = needs[status] ? `; ${needs[status]}` : '';
  return { kind: 'unknown', why: `the API server answers ${status}${message}${need}` };
}

const needs: Readonly<Record<number, string>> = {
  401: 'the pod needs a projected ServiceAccount token, which the kubelet renews',
  403: "the pod's ServiceAccount needs a Role with the verb get on this StatefulSet",
};

function readSize(name: string, object: JsonObject | undefined): StatefulSetSize {
  const { kind, metadata, spec } = object ?? {};
  const replicas = isObject(spec) ? spec.replicas : undefined;
  const ordinals = isObject(spec) ? spec.ordinals : undefined;
  const firstOrdinal = isObject(ordinals) ? (ordinals.start ?? 0) : 0;
  const isAsked = kind === 'StatefulSet' && isObject(metadata) && metadata.name === name;
  if (!isAsked || !isCount(replicas) || !isCount(firstOrdinal))
    return {
      kind: 'unknown',
      why: `the API server's response is not the StatefulSet ${name}`,
    };
  if (metadata.deletionTimestamp) return { kind: 'ending', why: `the StatefulSet ${name} is being deleted` };
  if (replicas === 0) return { kind: 'ending', why: `the StatefulSet ${name} is scaled to 0` };
  return { kind: 'replicas', firstOrdinal, count: replicas };
}

type JsonObject = Readonly<Record<string, unknown>>;

function parse(text: string): JsonObject | undefined {
  try {
    const value: unknown = JSON.parse(text);
    return isObject(value) ? value : undefined;
  } catch {
    return undefined;
  }
}

function isObject(value: unknown): value is JsonObject {
  return typeof value === 'object' && value !== null;
}

/** ZooKeeper has ids up to 255; a larger number is no size of an ensemble. */
function isCount(value: unknown): value is number {
  return Number.isInteger(value) && Number(value) >= 0 && Number(value) <= 255;
}
