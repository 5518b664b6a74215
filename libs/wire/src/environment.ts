type Texts = Readonly<Record<string, string>>;

/** The fields of an exec task that can be inherited, for example from a workflow. */
export interface Environment {
  readonly env?: Texts | undefined;
  readonly cwd?: string | undefined;
  /** Maps variable names to secrets: files on the agent, or `cluster:NAME`. */
  readonly secrets?: Texts | undefined;
  /** The names of the variables in `env` whose values are secret. */
  readonly secretEnv?: readonly string[] | undefined;
}

/**
 * Returns the environment of a task that inherits from `outer`. The task's own variable wins, whether it has a value or
 * names a secret file. A variable that `outer` marks as secret stays secret, even with the task's own value.
 */
export function inheritedEnvironment(own: Environment, outer: Environment) {
  const { env = {}, secrets = {}, secretEnv = [] } = own;
  const outerMarks = (outer.secretEnv ?? []).filter((name) => !Object.hasOwn(secrets, name));
  return {
    env: merged(outer.env, env, secrets),
    cwd: own.cwd || (outer.cwd ?? ''),
    secrets: merged(outer.secrets, secrets, env),
    secretEnv: [...new Set([...outerMarks, ...secretEnv])],
  };
}

/**
 * Returns the `own` values, and the `inherited` ones whose names are not `taken`. It doesn't spread the objects, because
 * on Node 20 that takes quadratic time: seconds for the steps of one workflow with many variables.
 */
function merged(inherited: Texts = {}, own: Texts, taken: Texts): Texts {
  const kept = Object.entries(inherited).filter(([name]) => !Object.hasOwn(taken, name));
  return Object.fromEntries([...kept, ...Object.entries(own)]);
}
