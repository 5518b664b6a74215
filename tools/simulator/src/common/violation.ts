/** Thrown when an invariant is broken. */
export class Violation extends Error {
  override readonly name = 'Violation';

  constructor(
    /** The name of the broken invariant. Tests match on this name. */
    readonly invariant: string,
    readonly detail: string,
  ) {
    super(`${invariant}: ${detail}`);
  }
}

/** Throws a `Violation` unless the condition holds. Pass a function for a detail that is costly to build. */
export function expectThat(condition: boolean, invariant: string, detail: string | (() => string)): asserts condition {
  if (!condition) throw new Violation(invariant, typeof detail === 'string' ? detail : detail());
}
