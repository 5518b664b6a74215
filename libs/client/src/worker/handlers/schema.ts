/**
 * A schema from any library that implements Standard Schema version 1, such as zod, valibot or ArkType. Only the
 * members that Synod uses are declared. `Input` is the schema's input type, and `Payload` is its output type.
 */
export interface PayloadSchema<Payload, Input = unknown> {
  readonly '~standard': {
    readonly version: 1;
    readonly vendor: string;
    readonly validate: (value: unknown) => PayloadVerdict<Payload> | Promise<PayloadVerdict<Payload>>;
    readonly types?: { readonly input: Input; readonly output: Payload } | undefined;
  };
}

/** The result of validating a value against a schema. */
export type PayloadVerdict<Payload> =
  | { readonly value: Payload; readonly issues?: undefined }
  | { readonly issues: readonly PayloadIssue[] };

export interface PayloadIssue {
  readonly message: string;
  readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] | undefined;
}

const MAX_LISTED_ISSUES = 5;

/** Formats validation issues and their paths as one human-readable line. */
export function issuesText(issues: readonly PayloadIssue[]): string {
  const listed = issues.slice(0, MAX_LISTED_ISSUES).map(({ message, path = [] }) => {
    const place = path.map((step) => String(typeof step === 'object' ? step.key : step)).join('.');
    return place === '' ? message : `${place}: ${message}`;
  });
  const more = issues.length - listed.length;
  return `${listed.join('; ')}${more > 0 ? `; and ${more} more` : ''}`;
}
