import { inspect, type InspectOptions } from 'node:util';

const ON_ONE_LINE: InspectOptions = { depth: 3, breakLength: Infinity, compact: true };

/** Returns a readable text for any value, and never throws. An object without a text of its own shows its fields. */
export function textOf(value: unknown): string {
  if (typeof value === 'string') return value;
  const text = unlessThrown(() => String(value));
  if (text !== undefined && text !== '' && !text.includes('[object ')) return text;
  return (
    unlessThrown(() => inspect(value, ON_ONE_LINE)) ??
    unlessThrown(() => inspect(value, { ...ON_ONE_LINE, customInspect: false })) ??
    "an object that can't be shown"
  );
}

/** Returns the result of `read`, or undefined if it throws. Any access to a user's object can run a getter or a trap. */
export function unlessThrown<Value>(read: () => Value): Value | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

/** Returns the start of a text, as valid Unicode. Protobuf allows no half of a surrogate pair. */
export function validStart(text: string, maxCharacters: number): string {
  return text.slice(0, maxCharacters).toWellFormed();
}

const MAX_SHOWN_CHARACTERS = 100;

/** Shows a refused value so that its type is plain: `1500`, `1500n`, `the string '1500'` or `[ 1500 ]`. Never throws. */
export function refusedValue(value: unknown): string {
  const text = unlessThrown(() => inspect(value, ON_ONE_LINE)) ?? textOf(value);
  const shown = text.length > MAX_SHOWN_CHARACTERS ? `${validStart(text, MAX_SHOWN_CHARACTERS)}…` : text;
  return typeof value === 'string' ? `the string ${shown}` : shown;
}
