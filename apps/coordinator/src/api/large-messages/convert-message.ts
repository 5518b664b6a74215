import type { SlicedWork } from '../../kernel/slices.js';
import { isLarge, nestedFieldsOf, unitsOf } from './message-parts.js';
import type { Values } from './message-parts.js';

/** Converts a message to another form that has the same field names, such as from JSON to its protobuf form. */
type Convert = (message: string, value: Values) => Values;

/** Returns what `convert` returns for the message, but converts the messages inside a large message one at a time. */
export function* convertMessage(message: string, value: Values, convert: Convert): SlicedWork<Values> {
  if (!isLarge(value)) {
    const converted = convert(message, value);
    yield unitsOf(value);
    return converted;
  }
  const nestedFields = nestedFieldsOf(message).filter(({ name }) => value[name] !== undefined && value[name] !== null);
  // Empty placeholders keep the order of the fields, and show which field of a `oneof` is set.
  const placeholders = Object.fromEntries(nestedFields.map(({ name, repeated }) => [name, repeated ? [] : {}]));
  const converted = { ...convert(message, { ...value, ...placeholders }) };
  for (const { name, type, repeated } of nestedFields) {
    const items: Values[] = [];
    for (const item of (repeated ? value[name] : [value[name]]) as readonly Values[]) {
      items.push(yield* convertMessage(type, item, convert));
    }
    converted[name] = repeated ? items : items[0];
  }
  return converted;
}
