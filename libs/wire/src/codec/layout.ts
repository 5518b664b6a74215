import { EMPTY_MESSAGES } from '../generated/empty_messages.js';
import { enumNumbers, messageShape } from '../schema.js';
import type { FieldShape } from '../schema.js';

export type Values = Record<string, unknown>;

/** The protobuf library refuses messages that are nested more than 100 deep. Synod's own are never half as deep. */
export const MAX_DEPTH = 50;

const VARINT = 0;
const FIXED_64 = 1;
const LENGTH_DELIMITED = 2;

/** The types that the direct codec knows, each with its wire type. */
const WIRE_TYPES = {
  string: LENGTH_DELIMITED,
  bytes: LENGTH_DELIMITED,
  message: LENGTH_DELIMITED,
  enum: VARINT,
  bool: VARINT,
  uint32: VARINT,
  int32: VARINT,
  sint32: VARINT,
  uint64: VARINT,
  int64: VARINT,
  double: FIXED_64,
} as const;

type KnownType = keyof typeof WIRE_TYPES;

/** The tag of the key in a map's entry. */
export const KEY_TAG = 8 + LENGTH_DELIMITED;

/** What the direct codec needs to know about a field. */
export interface FieldLayout {
  readonly name: string;
  /** Undefined for a type that only the loader's codec knows, such as `google.rpc.Status`. */
  readonly type: KnownType | undefined;
  /** The items of a packed list share one tag and one length. */
  readonly form: 'single' | 'list' | 'packed' | 'map';
  readonly tag: number;
  /** The tag of the value in a map's entry. */
  readonly valueTag: number;
  /** The property of a received message that names this field when it is set. */
  readonly oneof: string | undefined;
  readonly message: MessageLayout | undefined;
  readonly enumNumbers: ReadonlyMap<unknown, number> | undefined;
  readonly enumNames: ReadonlyMap<number, string> | undefined;
}

export interface MessageLayout {
  /** Creates a received message in which no field is set. */
  readonly createEmpty: () => Values;
  /** The fields, in the order of their numbers. */
  readonly fields: FieldLayout[];
  readonly fieldsByTag: (FieldLayout | undefined)[];
}

const layouts = new Map<string, MessageLayout>();

/** Returns the layout of a message of synod.v1. */
export function layoutOf(message: string): MessageLayout {
  const known = layouts.get(message);
  if (known !== undefined) return known;
  const shapes = messageShape(message).fields.toSorted((a, b) => a.number - b.number);
  const layout: MessageLayout = { createEmpty: EMPTY_MESSAGES[message] as () => Values, fields: [], fieldsByTag: [] };
  // A message may hold messages of its own type, so its layout is registered before its fields are added.
  layouts.set(message, layout);
  for (const field of shapes.map(fieldLayoutOf)) {
    layout.fields.push(field);
    layout.fieldsByTag[field.tag] = field;
  }
  return layout;
}

function fieldLayoutOf(shape: FieldShape): FieldLayout {
  const typeName = shape.kind === 'scalar' ? shape.type : shape.kind;
  const type = Object.hasOwn(WIRE_TYPES, typeName) ? (typeName as KnownType) : undefined;
  const wireType = type === undefined ? LENGTH_DELIMITED : WIRE_TYPES[type];
  const form = formOf(shape, wireType);
  const enumValues = type === 'enum' ? Object.entries(enumNumbers(shape.type)) : undefined;
  return {
    name: shape.name,
    type,
    form,
    tag: 8 * shape.number + (form === 'single' ? wireType : LENGTH_DELIMITED),
    valueTag: 16 + wireType,
    oneof: shape.oneof,
    message: type === 'message' ? layoutOf(shape.type) : undefined,
    enumNumbers: enumValues && new Map(enumValues),
    enumNames: enumValues && new Map(enumValues.map(([name, number]) => [number, name])),
  };
}

function formOf({ isMap, repeated }: FieldShape, wireType: number): FieldLayout['form'] {
  if (isMap) return 'map';
  if (!repeated) return 'single';
  return wireType === LENGTH_DELIMITED ? 'list' : 'packed';
}

/** Thrown when the direct codec meets something that it leaves to the loader's codec. */
export class UnusualMessage extends Error {}
