import { loadWire, messageShape } from '@synod/wire';
import type { FieldShape } from '@synod/wire';

/** The fields of a message, in its protobuf form or as JSON. */
export type Values = Readonly<Record<string, unknown>>;

interface Codec {
  serialize(value: object): Buffer;
  deserialize(bytes: Uint8Array): Values;
}

export function codecOf(message: string): Codec {
  const codec = (loadWire().messages as unknown as Readonly<Record<string, Codec>>)[message];
  if (codec === undefined) throw new TypeError(`${message} is not a protobuf message`);
  return codec;
}

/** The fields of a message that hold another message, or a list of messages. */
export function nestedFieldsOf(message: string): readonly FieldShape[] {
  return messageShape(message).fields.filter(({ kind, isMap }) => kind === 'message' && !isMap);
}

/** Whether `message` is `wanted`, or can hold such a message at any depth. */
export function canHold(message: string, wanted: string): boolean {
  const reachable = new Set([message]);
  for (const name of reachable) for (const { type } of nestedFieldsOf(name)) reachable.add(type);
  return reachable.has(wanted);
}

/** The most objects and arrays in a value that is converted in one piece, which takes a few milliseconds. */
const MAX_SMALL_OBJECTS = 1_000;
/** About how many objects and arrays an ordinary job or step consists of. */
const OBJECTS_PER_UNIT = 8;

/** Whether a value is so large that it should be converted in slices. */
export function isLarge(value: unknown): boolean {
  return countObjects(value) > MAX_SMALL_OBJECTS;
}

/** The work of converting a value that is not large, in the unit of `SlicedWork`. */
export function unitsOf(value: unknown): number {
  return Math.max(1, countObjects(value) / OBJECTS_PER_UNIT);
}

/** Counts the objects and arrays in a value. Counting stops as soon as the value is known to be large. */
function countObjects(value: unknown): number {
  let objects = 0;
  const exceedsLimit = (part: unknown): boolean => {
    if (typeof part !== 'object' || part === null || part instanceof Uint8Array) return false;
    objects += 1;
    return objects > MAX_SMALL_OBJECTS || (Array.isArray(part) ? part : Object.values(part)).some(exceedsLimit);
  };
  exceedsLimit(value);
  return objects;
}
