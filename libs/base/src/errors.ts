/** The data of a typed error: a stable code that tests and callers match on. Each error adds its own fields. */
export interface ErrorFacts {
  readonly code: string;
}

/**
 * Base class of each subsystem's error class. `facts` is a union of `{code, ...typed fields}`. The message is for
 * people and says what to do next. The `cause` is preserved.
 */
export class TypedError<Facts extends ErrorFacts> extends Error {
  constructor(
    readonly facts: Facts,
    message: string,
    options?: { readonly cause?: unknown },
  ) {
    super(message, options);
    this.name = new.target.name;
  }

  get code(): Facts['code'] {
    return this.facts.code;
  }
}
