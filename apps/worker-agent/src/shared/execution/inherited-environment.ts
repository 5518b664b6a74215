/** Variables in the agent's environment that hold credentials and are not passed to jobs. */
const AGENT_SECRETS = /^SYNOD_((\w+_)?TOKEN|BACKUP_KEY|TASK_STORE|ZOOKEEPER_AUTH|OUTBOUND_PROXY)$/;

/** Returns the variables of the agent's environment that jobs inherit. Call it once: reading `process.env` is slow. */
export function inheritedEnvironment(own: NodeJS.ProcessEnv): NodeJS.ProcessEnv {
  return Object.fromEntries(Object.entries(own).filter(([name]) => !AGENT_SECRETS.test(name)));
}
