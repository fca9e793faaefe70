// Settings that make a process cheaper to start. The tests spend most of their CPU time on thousands of startups.
import { fileURLToPath } from 'node:url';

/** Ten times the default thresholds, because few servers run long enough to gain from compiling their startup code. */
const lateCompilation =
  '-XX:Tier3InvocationThreshold=2000 -XX:Tier3MinInvocationThreshold=1000 -XX:Tier3CompileThreshold=20000';

export const quickJvmFlags = `-XX:+UseSerialGC -XX:TieredStopAtLevel=1 ${lateCompilation}`;

/** Node discards the entry of a bundle that has changed. */
export const compileCache = {
  NODE_COMPILE_CACHE: fileURLToPath(new URL('../../../node_modules/.cache/commands', import.meta.url)),
};

/** Helm and kubectl exit too soon to gain from frequent garbage collection. */
export const quickGoEnvironment = { GOGC: '400' };
