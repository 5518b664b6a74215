/** The variables that give the command line the credentials of some other cluster. */
const CREDENTIALS = ['SYNOD_TOKEN', 'SYNOD_IDENTITY_TOKEN_FILE', 'SYNOD_CONTEXT'];

/** Returns the environment in which the command line reaches a cluster that was just started, and finds its token. */
export function ownClusterEnv(addresses, env = process.env) {
  const kept = Object.entries(env).filter(([name]) => !CREDENTIALS.includes(name));
  return { ...Object.fromEntries(kept), SYNOD_ADDRESS: addresses };
}
