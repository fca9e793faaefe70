// Confines a server of zk-local to its ensemble's directory. Data elsewhere on the machine belongs to other servers, so it does not
// indicate a wrong mount, as it would in a server's own container.

/** Holds the ensemble's directory. It is internal, and unlike ZK_LOCAL_DIR, the user's command does not receive it. */
export const localEnsembleVariable = 'STARTED_IN_LOCAL_ENSEMBLE';

/** True if the server may look for its data in this directory. */
export function isSearchable(path: string, environment: NodeJS.ProcessEnv): boolean {
  const directory = environment[localEnsembleVariable];
  return !directory || path.startsWith(`${directory}/`);
}
