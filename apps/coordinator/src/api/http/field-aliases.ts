import type { JsonSchema } from './message-schemas.js';

// JSON encodes bytes as base64, but handwritten requests mostly carry text or JSON. So some bytes fields have an alias,
// a second property that accepts text or JSON directly.

export interface FieldAlias {
  /** The name of the protobuf bytes field in which the alias's value is stored. */
  readonly field: string;
  readonly schema: JsonSchema;
  readonly toBytes: (value: unknown) => Buffer;
}

const text = (field: string): FieldAlias => ({
  field,
  schema: { type: 'string', description: `Text, instead of \`${field}\` in base64.` },
  toBytes: (value) => Buffer.from(value as string),
});

const json = (field: string): FieldAlias => ({
  field,
  schema: {
    description: `Any JSON, instead of \`${field}\` in base64: the bytes are the serialized JSON.`,
    examples: [{ image: 'cat.png' }],
  },
  toBytes: (value) => Buffer.from(JSON.stringify(value)),
});

const ALIASES: Readonly<Record<string, Readonly<Record<string, FieldAlias>>>> = {
  ExecTask: { stdinText: text('stdin') },
  HttpTask: { bodyText: text('body') },
  HandlerTask: { json: json('payload') },
  ChangeJobRequest: { json: json('payload') },
};

const NAMES = new Map(
  Object.values(ALIASES).flatMap((aliases) =>
    Object.entries(aliases).map(([name, { field }]) => [field, name] as const),
  ),
);

/**
 * Returns the name of a bytes field's alias: a second JSON property that accepts text or JSON instead of base64.
 * Undefined if the field has no alias.
 */
export function aliasNameOf(field: string): string | undefined {
  return NAMES.get(field);
}

/**
 * Returns the aliases of a protobuf message's bytes fields, by property name. An alias is a second JSON property that
 * accepts text or JSON instead of base64.
 */
export function aliasesOf(message: string): Readonly<Record<string, FieldAlias>> {
  return ALIASES[message] ?? {};
}
