// The problems of the heap.
import type { ProblemPages } from './page.ts';

export const heap = {
  'heap-exceeds-limit': {
    severity: 'error',
    title: 'The heap exceeds the container memory limit',
    without: 'the container is OOMKilled when the heap reaches the limit.',
    fix: 'Raise the memory limit, reduce the heap to at most 85% of it, or unset ZK_HEAP_SIZE to size the heap automatically.',
  },
  'image-heap-exceeds-limit': {
    severity: 'warning',
    title: "Another image's heap variable exceeds the container memory limit",
    meaning:
      'The default share of the limit is used instead. For example, the Bitnami chart sets ZOO_HEAP_SIZE=1024 with a default limit of 384 MiB.',
    fix: 'Raise the memory limit to at least 1.5 times the heap, or set a heap size that holds your data and is within the limit.',
  },
  'heap-near-limit': {
    severity: 'warning',
    title: 'The heap is close to the container memory limit',
    meaning:
      'Threads, direct buffers, compiled code, probes and the page cache share the same limit, so the container can be OOMKilled under load.',
    fix: 'Raise the memory limit, reduce the heap to at most 85% of it, or unset ZK_HEAP_SIZE to size the heap automatically.',
  },
  'heap-given-twice': {
    severity: 'warning',
    title: 'ZK_HEAP_SIZE conflicts with an -Xmx flag',
    meaning: 'From highest to lowest precedence: JVMFLAGS, SERVER_JVMFLAGS, ZK_JVM_FLAGS, ZK_HEAP_SIZE.',
    fix: 'Set the heap in one place. ZK_HEAP_SIZE affects only the server; JVMFLAGS also affects zkCli.sh and zkServer.sh status.',
  },
  'initial-heap-exceeds-maximum': {
    severity: 'error',
    title: 'The initial heap (-Xms) is larger than the maximum',
    without: 'the JVM exits with "Initial heap size set to a larger value than the maximum heap size".',
    fix: 'Remove -Xms: the heap then starts at its maximum. Or raise ZK_HEAP_SIZE.',
  },
  'invalid-heap-flag': {
    severity: 'error',
    title: 'An -Xmx, -Xms, MaxHeapSize or InitialHeapSize value is not a valid size',
    without: 'the JVM exits with "Invalid maximum heap size".',
    fix: 'Use a number and a unit with no space or equals sign, such as -Xmx512m. Or remove the flag and set ZK_HEAP_SIZE.',
  },
  'heap-share-without-limit': {
    severity: 'error',
    title: 'ZK_HEAP_SIZE is a percentage, but the container has no memory limit',
    fix: 'Set resources.limits.memory, or add a fixed size to use when there is no limit: ZK_HEAP_SIZE="60% or 2G".',
  },
} as const satisfies ProblemPages;
