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

export function expectThat(condition: boolean, invariant: string, detail: string): asserts condition {
  if (!condition) throw new Violation(invariant, detail);
}
