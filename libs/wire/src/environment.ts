type Texts = Readonly<Record<string, string>>;

/** The fields of an exec task that can be inherited, for example from a workflow. */
export interface Environment {
  readonly env?: Texts | undefined;
  readonly cwd?: string | undefined;
  /** Maps variable names to the names of secret files on the agent. */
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
    env: { ...without(outer.env, secrets), ...env },
    cwd: own.cwd || (outer.cwd ?? ''),
    secrets: { ...without(outer.secrets, env), ...secrets },
    secretEnv: [...new Set([...outerMarks, ...secretEnv])],
  };
}

function without(values: Texts = {}, taken: Texts): Texts {
  return Object.fromEntries(Object.entries(values).filter(([name]) => !Object.hasOwn(taken, name)));
}
