import { messageShape, ENUM_NAMES } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import { base64FromBytes } from '../base64.js';
import { enumCodec } from '../enums.js';
import type { EnumCodec } from '../enums.js';
import { MESSAGE_MAX_CHARACTERS, PAYLOAD_MAX_BYTES } from '@synod/wire';
import { pathOf, protoNameOf, shown, Violations } from './violations.js';
import type { IntegerRule, TextRule } from './violations.js';

// Validates wire messages and converts them to domain objects. Each message type has a table of rules, with one rule
// for every field that has its own limit or default.

/**
 * Validates and converts one field of a protobuf message. Errors are added to `violations`, under the path made of
 * `prefix` (the enclosing message) and `field` (the name in the proto file). If the rule returns undefined, the
 * property is omitted from the result. A rule's outcome depends only on `value`.
 */
export type Rule<Value> = (value: unknown, violations: Violations, prefix: string, field: string) => Value;

/**
 * The validation rules for a protobuf message, one for each property of the result. An optional property needs no rule.
 * Without a rule, only the field's type is checked, and an empty value is left out of the result.
 */
export type Rules<Read> = {
  readonly [Name in keyof Read]: Rule<object extends Pick<Read, Name> ? Read[Name] | undefined : Read[Name]>;
};

export type Reader<Read> = (wire: object, prefix: string, violations: Violations) => Read;

/**
 * Builds a function that validates a protobuf message and converts it to a domain object. That function adds any
 * errors to a list of violations. Use its result only if no errors were added.
 *
 * Each rule produces one property of the result, even if the message has no field of that name. `apart` lists
 * fields to skip, because the caller reads them itself.
 */
export function messageReader<Read extends object>(
  message: string,
  rules: Rules<Read>,
  apart: readonly string[] = [],
): Reader<Read> {
  const given = rules as Readonly<Record<string, Rule<unknown> | undefined>>;
  const shapes = messageShape(message).fields.filter(({ name }) => !apart.includes(name));
  const names = new Set([...Object.keys(rules), ...shapes.map(({ name }) => name)]);
  const fields = Array.from(names, (name) => ({
    name,
    field: protoNameOf(name),
    rule: given[name] ?? ruleOf(message, shapes.find((shape) => shape.name === name) as FieldShape),
  }));
  let prepared: readonly PreparedField[] | undefined;
  return (wire, prefix, violations) => {
    // The rules first run here, because a rule may use a reader that is declared after it.
    prepared ??= fields.map((field) =>
      prepare(
        field,
        shapes.find(({ name }) => name === field.name),
      ),
    );
    const read: Record<string, unknown> = {};
    for (const { name, field, rule, unset } of prepared) {
      const given = (wire as Readonly<Record<string, unknown>>)[name];
      const value = unset !== undefined && given === unset.given ? unset.value : rule(given, violations, prefix, field);
      if (value !== undefined) read[name] = value;
    }
    return read as Read;
  };
}

interface RuledField {
  readonly name: string;
  /** The name in the proto file. */
  readonly field: string;
  readonly rule: Rule<unknown>;
}

interface PreparedField extends RuledField {
  /** How the field arrives while it is unset, and what the rule makes of that. Undefined if the rule must always run. */
  readonly unset: { readonly given: unknown; readonly value: unknown } | undefined;
}

/** Most fields of most messages are unset, so the rule's outcome for an unset field is computed only once. */
function prepare({ name, field, rule }: RuledField, shape: FieldShape | undefined): PreparedField {
  const given = shape && unsetValueOf(shape);
  if (given === undefined && shape?.optional !== true) return { name, field, rule, unset: undefined };
  const violations = new Violations();
  const value = rule(given, violations, '', field);
  const isReusable = !violations.any && typeof value !== 'object';
  return { name, field, rule, unset: isReusable ? { given, value } : undefined };
}

/** Returns the value that the loader gives an unset field. Enums, lists, maps and bytes are left to their rules. */
function unsetValueOf({ kind, type, optional, repeated, isMap }: FieldShape): unknown {
  if (optional || repeated || isMap || kind === 'enum' || type === 'bytes') return undefined;
  if (kind === 'message') return null;
  if (type === 'string') return '';
  if (type === 'bool') return false;
  return type.endsWith('64') ? '0' : 0;
}

export const text =
  (rule: TextRule, fallback = ''): Rule<string> =>
  (value, violations, prefix, field) =>
    violations.text(prefix, field, value, rule) || fallback;

export const integer =
  (rule: IntegerRule): Rule<number> =>
  (value, violations, prefix, field) =>
    violations.integer(prefix, field, value, rule);

/** The validation rule for a field that holds a non-negative 64-bit integer. */
export const unsigned: Rule<number> = (value, violations, prefix, field) => violations.unsigned(prefix, field, value);

/** Builds the validation rule for a field that holds a duration in milliseconds, from 0 to `maxMs`. */
export const span =
  (maxMs: number): Rule<number> =>
  (value, violations, prefix, field) =>
    violations.span(prefix, field, value, maxMs);

/** The validation rule for a field that holds an optional time in Unix milliseconds. */
export const time: Rule<number | undefined> = (value, violations, prefix, field) =>
  value === undefined || value === null ? undefined : violations.unsigned(prefix, field, value, 1);

export const base64 =
  (maxBytes: number): Rule<string> =>
  (value, violations, prefix, field) =>
    base64FromBytes(violations.bytes(prefix, field, value, maxBytes));

export const enumValue =
  <Word extends string, Unspecified extends string | undefined>(
    codec: EnumCodec<string, Word>,
    unspecified: Unspecified,
  ): Rule<Word | Unspecified> =>
  (value, violations, prefix, field) => {
    const known = codec.fromWire(value);
    if (known !== undefined) return known;
    const isUnset = value === undefined || value === 0 || (typeof value === 'string' && value.endsWith('_UNSPECIFIED'));
    if (!isUnset)
      violations.add(prefix, field, `has the unknown value ${shown(value)}: it may need a newer coordinator`);
    return unspecified;
  };

/** Builds the validation rule for a list field. The rule sorts the list and removes duplicates. */
export const sortedSet =
  <Item>(maxItems: number, item: Rule<Item>, compare: (left: Item, right: Item) => number): Rule<readonly Item[]> =>
  (value, violations, prefix, field) => {
    const items = violations.list(prefix, field, value, maxItems);
    return [...new Set(items.map((it, at) => item(it, violations, prefix, `${field}[${at}]`)))].sort(compare);
  };

/**
 * Builds the validation rule for a field that holds a nested message. The rule returns undefined if the field is unset.
 */
export const inside =
  <Read>(read: Reader<Read>): Rule<Read | undefined> =>
  (value, violations, prefix, field) =>
    value ? read(value, pathOf(prefix, field), violations) : undefined;

/**
 * Wraps the validation rule of an optional field. An absent field gives the value `unset`, and any other is passed to
 * `rule`. Use it where a value of 0 must be distinguished from an absent field.
 */
export const whenSet =
  <Value, Unset>(rule: Rule<Value>, unset: Unset): Rule<Value | Unset> =>
  (value, violations, prefix, field) =>
    value === undefined || value === null ? unset : rule(value, violations, prefix, field);

/** Wraps a field's validation rule so that an empty value (0, '' or false) is left out of the resulting object. */
export const orNone =
  <Value>(rule: Rule<Value>): Rule<Value | undefined> =>
  (value, violations, prefix, field) =>
    rule(value, violations, prefix, field) || undefined;

const RULES: Readonly<Record<string, Rule<unknown>>> = {
  string: text({ maxCharacters: MESSAGE_MAX_CHARACTERS }),
  bool: (value, violations, prefix, field) => violations.flag(prefix, field, value),
  bytes: base64(PAYLOAD_MAX_BYTES),
  int32: integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }),
  sint32: integer({ min: -(2 ** 31), max: 2 ** 31 - 1 }),
  uint32: integer({ min: 0, max: 2 ** 32 - 1 }),
  int64: unsigned,
  uint64: unsigned,
};

function ruleOf(message: string, { name, type, kind, repeated, isMap, optional }: FieldShape): Rule<unknown> {
  const rule =
    kind === 'enum'
      ? enumValue(enumCodec<string, string>(ENUM_NAMES[type as keyof typeof ENUM_NAMES]), '')
      : RULES[type];
  if (rule === undefined || repeated || isMap) throw new TypeError(`${message}.${name} needs a rule`);
  return optional ? whenSet(rule, undefined) : orNone(rule);
}
