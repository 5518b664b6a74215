/** A doubt about one key of a definition. */
export interface Finding {
  /** The key as a job file has it, such as `['env', 'OUT']`. */
  readonly key: readonly (string | number)[];
  /** Continues a sentence about the definition, such as `has … in env.OUT, which …`, and says what to write instead. */
  readonly text: string;
  /** True if the mistake is so certain or so harmful that a job file is refused, unless its author ignores the key. */
  readonly isError?: boolean;
}

export function errorAt(key: Finding['key'], text: string): Finding {
  return { key, text, isError: true };
}

/** Lists the keys of a definition that are meant as they stand. Unlike a comment, it can be written in JSON. */
export const IGNORE_KEY = 'x-synod-ignore';

/** Returns the name of a finding's key in messages and under {@link IGNORE_KEY}, such as `env.OUT`. */
export function keyName(key: Finding['key']): string {
  return key.filter((part) => typeof part === 'string').join('.');
}

/** How a job is started, which decides the variables that it gets. */
export interface JobOrigin {
  /** The variables that hold the run's parameters. Undefined if they are not known. */
  readonly parameterVariables: readonly string[] | undefined;
  /** The variables that a step or an on-failure job inherits. */
  readonly inheritedEnv?: Readonly<Record<string, string>> | undefined;
  readonly isScheduled?: boolean;
  readonly hasWebhook?: boolean;
  /** True for a step with `forEach`. */
  readonly isLoop?: boolean;
  /** Set for a step of a nested workflow. It has the variables that only the enclosing workflows get. */
  readonly outerVariables?: readonly string[] | undefined;
  readonly isOnFailure?: boolean;
}
