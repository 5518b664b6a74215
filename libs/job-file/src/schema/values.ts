/** A JSON Schema of draft 7, the draft that editors support best. */
export type Schema = Readonly<Record<string, unknown>>;

/** The schemas of a mapping's values, by key. */
export type Properties = Readonly<Record<string, Schema>>;

/** The reader takes an unquoted number or boolean as the text that was typed. */
export const TEXT: Schema = { type: ['string', 'number', 'boolean'] };

export const TEXTS: Schema = listOf(TEXT);

export const TEXT_MAP: Schema = mapOf(TEXT);

export const FLAG: Schema = {
  type: ['boolean', 'string', 'integer'],
  pattern: '^([Tt]rue|TRUE|[Ff]alse|FALSE|[Yy]es|YES|[Nn]o|NO|[Oo]n|ON|[Oo]ff|OFF|[YyNn10])$',
  minimum: 0,
  maximum: 1,
};

export const INTEGER: Schema = { type: ['integer', 'string'], pattern: '^[-+]?[0-9]+(_[0-9]+)*$' };

export const WHOLE_NUMBER: Schema = { type: ['integer', 'string'], pattern: '^[+]?[0-9]+(_[0-9]+)*$', minimum: 0 };

/** A number needs a unit, unless it is 0. */
export const DURATION: Schema = {
  if: { const: 0 },
  else: { type: 'string', pattern: '^(0|([0-9]+([.][0-9]+)? *[A-Za-z]+ *)+)$' },
  examples: ['30s', '1h30m'],
};

/** A date with a time of day, or Unix time. */
export const TIME: Schema = { type: ['string', 'integer'] };

/** An amount with an optional unit, such as `0.5` or `512Mi`. */
export const AMOUNT: Schema = { type: ['string', 'number'], pattern: '^[0-9.]' };

export function listOf(items: Schema): Schema {
  return { type: 'array', items };
}

/** A mapping whose keys the user chooses. */
export function mapOf(values: Schema): Schema {
  return { type: 'object', additionalProperties: values };
}

/** One item, or a list of such items. */
export function oneOrListOf(item: Schema): Schema {
  return { anyOf: [item, listOf(item)] };
}

/** Refers to an entry of the schema's `definitions`. Draft 7 ignores keywords beside `$ref`, hence the `allOf`. */
export function ref(definition: string): Schema {
  return { allOf: [{ $ref: `#/definitions/${definition}` }] };
}

/** Matches a mapping that has at least one of the keys. */
export function hasAnyOf(keys: readonly string[]): Schema {
  return { type: 'object', anyOf: keys.map((key) => ({ required: [key] })) };
}

/** Requires exactly one of the keys. */
export function hasOneOf(keys: readonly string[]): Schema {
  return { oneOf: keys.map((key) => ({ required: [key] })) };
}

export function described(description: string, schema: Schema): Schema {
  return { ...schema, description };
}
