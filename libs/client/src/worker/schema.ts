/**
 * A schema of any library that follows Standard Schema, version 1 (zod, valibot, ArkType and others do): the part of that
 * interface that is used here. `Input` is what it takes, `Payload` what it makes of that.
 */
export interface PayloadSchema<Payload, Input = unknown> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => PayloadVerdict<Payload> | Promise<PayloadVerdict<Payload>>;
    readonly types?: { readonly input: Input; readonly output: Payload } | undefined;
  };
}

/** What a schema says of a value. */
export type PayloadVerdict<Payload> =
  | { readonly value: Payload; readonly issues?: undefined }
  | { readonly issues: readonly PayloadIssue[] };

export interface PayloadIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

const MAX_TOLD_ISSUES = 5;

/** What is wrong where, in a line for people. */
export function issuesText(issues: readonly PayloadIssue[]): string {
  const told = issues.slice(0, MAX_TOLD_ISSUES).map(({ message, path = [] }) => {
    const place = path.map((step) => String(typeof step === 'object' ? step.key : step)).join('.');
    return place === '' ? message : `${place}: ${message}`;
  });
  const more = issues.length - told.length;
  return `${told.join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}
