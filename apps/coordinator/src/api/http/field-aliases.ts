import type { JsonSchema } from './message-schemas.js';

// JSON has no bytes. What most people write by hand is text or JSON itself, so requests may have it so: beside each of these fields of bytes,
// which are base64, there is a second way to say it.

export interface FieldAlias {
  /** The field of bytes that it stands for. */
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
    description: `Any JSON, instead of \`${field}\` in base64: the bytes are its text.`,
    examples: [{ image: 'cat.png' }],
  },
  toBytes: (value) => Buffer.from(JSON.stringify(value)),
});

const ALIASES: Readonly<Record<string, Readonly<Record<string, FieldAlias>>>> = {
  ExecTask: { stdinText: text('stdin') },
  HttpTask: { bodyText: text('body') },
  HandlerTask: { json: json('payload') },
};

const NAMES = new Map(
  Object.values(ALIASES).flatMap((aliases) =>
    Object.entries(aliases).map(([name, { field }]) => [field, name] as const),
  ),
);

/** The property that may stand for this field of bytes. */
export function aliasNameOf(field: string): string | undefined {
  return NAMES.get(field);
}

/** By the name of the property. */
export function aliasesOf(message: string): Readonly<Record<string, FieldAlias>> {
  return ALIASES[message] ?? {};
}
