// The flags that control how the server's JVM exits and where it reports its own errors.
import type { Values } from '../settings/table.ts';
import type { Java } from '../zookeeper/requirements.ts';

/**
 * At exit, HotSpot waits about 300 ms for threads in native code, such as those blocked on a socket. Followers do not
 * start an election until the leader's sockets close, so the wait prolongs every leader restart.
 */
const fastExit = { flag: '-XX:UserThreadWaitAttemptsAtExit=0', sinceRelease: 25 };

/** @param java undefined when the runtime is unknown; HotSpot does not start with a flag that it lacks */
export function runtimeFlags(java: Java | undefined, logFormat: Values['logFormat']): readonly string[] {
  if (java?.release === undefined || java.isOpenJ9) return [];
  return [
    // bin/run-server converts only stderr to JSON.
    ...(logFormat === 'json' ? ['-XX:+DisplayVMOutputToStderr'] : []),
    ...(java.release >= fastExit.sinceRelease ? [fastExit.flag] : []),
  ];
}
