import { commentOf, messageShape, TOKEN_FIELDS } from '@synod/wire';
import type { FieldShape, ScalarType } from '@synod/wire';
import { withJsonNames, enumValuesOf } from './enum-names.js';
import { aliasesOf } from './field-aliases.js';

/** A JSON Schema of draft 2020-12, the draft that OpenAPI 3.1 uses. */
export type JsonSchema = Readonly<Record<string, unknown>>;

const UNSIGNED_64 = '^(?:0|[1-9][0-9]{0,15})$';
const SIGNED_64 = '^-?(?:0|[1-9][0-9]{0,15})$';
const BASE64 = '^(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$';
/**
 * The maximum length of base64 text in a request. It is higher than any field's own limit. It exists because matching
 * millions of characters against the `BASE64` pattern would overflow the stack.
 */
const BASE64_MAX_CHARACTERS = 2 ** 20;
const MAX_SAFE = Number.MAX_SAFE_INTEGER;
/** The pattern of a fencing token: a decimal number of up to 20 digits, because fencing tokens use all 64 bits. */
const TOKEN_64 = '^(?:0|[1-9][0-9]{0,19})$';
const TOKEN: JsonSchema = { type: 'string', pattern: TOKEN_64, examples: ['281474976710657'] };

/** The pattern of one map entry in a query string: `name=value`. */
export const NAME_VALUE = '^[^=]+=';

/**
 * A readable description of each regular expression that the schemas use. A validation error shows the description
 * after the words "must be".
 */
export const PATTERN_DESCRIPTIONS: Readonly<Record<string, string>> = {
  [UNSIGNED_64]: 'a whole number of 0 or more, as a string or a number',
  [SIGNED_64]: 'a whole number, as a string or a number',
  [TOKEN_64]: 'a fencing token: digits, as a string',
  [BASE64]: 'base64',
  [NAME_VALUE]: 'name=value',
};

/** The location of the message schemas in the OpenAPI document. */
export const SCHEMAS_PATH = '#/components/schemas/';

/**
 * Builds and collects the JSON schemas of protobuf messages on demand. The JSON follows the protobuf mapping (camelCase
 * names, 64-bit numbers as strings, bytes as base64), but with short names for enum values. Request schemas forbid
 * unknown properties, so that a misspelled name is an error.
 */
export class MessageSchemas {
  readonly schemas: Record<string, JsonSchema> = {};
  private readonly inRequests = new Set<string>();

  /**
   * Returns a reference to the schema of a message that is used in requests. Make all calls of this method before the
   * first call of {@link inResponse}.
   */
  inRequest(message: string): JsonSchema {
    this.add(message, true);
    return reference(message);
  }

  inResponse(message: string): JsonSchema {
    this.add(message, false);
    return reference(message);
  }

  /** The schema of a request message without the given fields, which come from elsewhere, such as the path or query. */
  requestBody(message: string, without: readonly string[]): JsonSchema {
    return this.object(message, true, without);
  }

  /**
   * Returns the JSON schema of one field of a protobuf message, for use as an OpenAPI parameter or an object property.
   */
  property(message: string, field: string, isRequest = true): JsonSchema {
    const found = messageShape(message).fields.find(({ name }) => name === field);
    if (found === undefined) throw new TypeError(`${message} has no ${field}`);
    return this.field(message, found, isRequest);
  }

  private add(message: string, isRequest: boolean): void {
    if (this.inRequests.has(message) || (!isRequest && this.schemas[message] !== undefined)) return;
    if (isRequest) this.inRequests.add(message);
    this.schemas[message] = {};
    this.schemas[message] = this.object(message, isRequest, []);
  }

  private object(message: string, isRequest: boolean, without: readonly string[]): JsonSchema {
    const shape = messageShape(message);
    const fields = shape.fields.filter(({ name }) => !without.includes(name));
    const required = fields.filter((field) => isAlwaysPresent(field)).map(({ name }) => name);
    const aliases = Object.entries(isRequest ? aliasesOf(message) : {});
    const groups = [...shape.alternatives, ...aliases.map(([name, { field }]) => [field, name])];
    return {
      type: 'object',
      ...described(message),
      properties: Object.fromEntries([
        ...fields.map((field) => [field.name, this.field(message, field, isRequest)] as const),
        ...aliases.map(([name, { schema }]) => [name, schema] as const),
      ]),
      ...(isRequest ? { additionalProperties: false, ...oneAtMost(groups) } : {}),
      ...(isRequest || required.length === 0 ? {} : { required }),
    };
  }

  private field(message: string, field: FieldShape, isRequest: boolean): JsonSchema {
    const path = `${message}.${field.name}`;
    const value = TOKEN_FIELDS.has(path) ? TOKEN : this.value(field, isRequest);
    const about = described(path);
    if (field.isMap) return { type: 'object', ...about, additionalProperties: value };
    if (field.repeated) return { type: 'array', ...about, items: value };
    // JSON Schema draft 2020-12 allows keywords such as `description` next to a `$ref`, so the two objects can simply
    // be merged.
    return { ...value, ...(about.description === undefined ? {} : about) };
  }

  private value({ type, kind }: FieldShape, isRequest: boolean): JsonSchema {
    if (kind === 'message') return isRequest ? this.inRequest(type) : this.inResponse(type);
    if (kind === 'enum') return enumSchema(type);
    return scalarSchema(type as ScalarType, isRequest);
  }
}

/** Whether a response always contains the field. Optional fields, nested messages and enums may be omitted. */
function isAlwaysPresent({ optional, kind, repeated, isMap }: FieldShape): boolean {
  return repeated || isMap || (!optional && kind === 'scalar');
}

/**
 * A schema that allows at most one property from each group of mutually exclusive fields. If a request set several,
 * protobuf would silently keep only the last.
 */
function oneAtMost(groups: readonly (readonly string[])[]): JsonSchema {
  const pairs = groups.flatMap((group) =>
    group.flatMap((one, index) => group.slice(index + 1).map((other) => ({ required: [one, other] }))),
  );
  return pairs.length === 0 ? {} : { not: { anyOf: pairs } };
}

function reference(message: string): JsonSchema {
  return { $ref: `${SCHEMAS_PATH}${message}` };
}

function described(path: string): { readonly description?: string } {
  const comment = commentOf(path);
  return comment === '' ? {} : { description: withJsonNames(comment) };
}

function enumSchema(name: string): JsonSchema {
  const words = enumValuesOf(name);
  const meanings = Object.entries(words).map(([word, value]) => [word, commentOf(`${name}.${value}`)]);
  const documented = [...meanings, ['Absent', commentOf(`${name}.UNSPECIFIED`)]].filter(
    ([, comment]) => comment !== '',
  );
  const description = documented.map(([word, comment = '']) => `${word}: ${withJsonNames(comment)}`).join(' ');
  return { type: 'string', enum: Object.keys(words), ...(description === '' ? {} : { description }) };
}

function scalarSchema(type: ScalarType, isRequest: boolean): JsonSchema {
  switch (type) {
    case 'string':
      return { type: 'string' };
    case 'bytes':
      return {
        type: 'string',
        contentEncoding: 'base64',
        pattern: BASE64,
        ...(isRequest ? { maxLength: BASE64_MAX_CHARACTERS } : {}),
      };
    case 'bool':
      return { type: 'boolean' };
    case 'double':
    case 'float':
      return { type: 'number' };
    case 'int32':
    case 'sint32':
      return { type: 'integer', minimum: -(2 ** 31), maximum: 2 ** 31 - 1 };
    case 'uint32':
      return { type: 'integer', minimum: 0, maximum: 2 ** 32 - 1 };
    case 'int64':
      return isRequest
        ? { type: ['string', 'integer'], pattern: SIGNED_64, minimum: -MAX_SAFE, maximum: MAX_SAFE }
        : { type: 'string', pattern: SIGNED_64 };
    case 'uint64':
      return isRequest
        ? { type: ['string', 'integer'], pattern: UNSIGNED_64, minimum: 0, maximum: MAX_SAFE }
        : { type: 'string', pattern: UNSIGNED_64 };
  }
}
