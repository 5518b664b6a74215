import { comments } from './generated/comments.js';
import { descriptor } from './generated/descriptor.js';

// Exposes the proto schema as data, for deriving JSON schemas and validators. Names match the generated types.

/** Scalar types of Protocol Buffers that this schema uses. */
export type ScalarType =
  | 'string'
  | 'bytes'
  | 'bool'
  | 'double'
  | 'float'
  | 'int32'
  | 'sint32'
  | 'uint32'
  | 'int64'
  | 'uint64';

export interface FieldShape {
  readonly name: string;
  /** The field's number in the protobuf encoding. */
  readonly number: number;
  /** A scalar type, or the name of a message or an enum of synod.v1. */
  readonly type: string;
  readonly kind: 'scalar' | 'enum' | 'message';
  readonly repeated: boolean;
  /** True for a map from strings to `type`. */
  readonly isMap: boolean;
  /** True if the field may be absent, because it is declared `optional` or belongs to a oneof. */
  readonly optional: boolean;
}

export interface MessageShape {
  readonly name: string;
  readonly fields: readonly FieldShape[];
  /** The oneof groups with two or more fields. At most one field of each group may be set. */
  readonly alternatives: readonly (readonly string[])[];
}

interface RawField {
  readonly id: number;
  readonly type: string;
  readonly rule?: string;
  readonly keyType?: string;
  readonly options?: { readonly proto3_optional?: boolean };
}

interface RawItem {
  readonly fields?: Readonly<Record<string, RawField>>;
  readonly oneofs?: Readonly<Record<string, { readonly oneof: readonly string[] }>>;
  readonly values?: Readonly<Record<string, number>>;
  readonly methods?: Readonly<Record<string, { readonly requestType: string; readonly responseType: string }>>;
}

interface RawNamespace {
  readonly nested: Readonly<Record<string, unknown>>;
}

const within = (namespace: unknown, name: string): RawNamespace =>
  (namespace as RawNamespace).nested[name] as RawNamespace;
const items = within(within(descriptor, 'synod'), 'v1').nested as Readonly<Record<string, RawItem>>;

function itemOf(name: string): RawItem {
  const item = Object.hasOwn(items, name) ? items[name] : undefined;
  if (item === undefined) throw new TypeError(`synod.v1 has no ${name}`);
  return item;
}

const shapes = new Map<string, MessageShape>();

/** Describes a message of synod.v1. Throws a TypeError if there is no message with that name. */
export function messageShape(name: string): MessageShape {
  let shape = shapes.get(name);
  if (shape === undefined) {
    shape = shapeOf(name);
    shapes.set(name, shape);
  }
  return shape;
}

function shapeOf(name: string): MessageShape {
  const { fields, oneofs = {} } = itemOf(name);
  if (fields === undefined) throw new TypeError(`${name} is no message`);
  const groups = Object.values(oneofs).map(({ oneof }) => oneof);
  const optional = new Set(groups.flat());
  return {
    name,
    fields: Object.entries(fields).map(([field, raw]) => ({
      name: field,
      number: raw.id,
      type: raw.type,
      kind: kindOf(raw.type),
      repeated: raw.rule === 'repeated',
      isMap: raw.keyType !== undefined,
      optional: optional.has(field),
    })),
    alternatives: groups.filter((group) => group.length > 1),
  };
}

export function serviceNames(): string[] {
  return Object.keys(items).filter((name) => itemOf(name).methods !== undefined);
}

/** Returns the names of a method's request and response messages. */
export function methodShape(service: string, method: string): { readonly request: string; readonly response: string } {
  const found = itemOf(service).methods?.[method];
  if (found === undefined) throw new TypeError(`${service} has no ${method}`);
  return { request: found.requestType, response: found.responseType };
}

function kindOf(type: string): FieldShape['kind'] {
  const item = items[type];
  if (item === undefined) return 'scalar';
  return item.values === undefined ? 'message' : 'enum';
}

/**
 * Returns the comment that the proto files have for `path`, or an empty string if there is none. `path` is the name of
 * a message or an enum, or has the form `Message.field`, `Enum.VALUE` or `Service.Method`. Use `Enum.UNSPECIFIED` for
 * an enum's zero value.
 */
export function commentOf(path: string): string {
  return comments[path] ?? '';
}
