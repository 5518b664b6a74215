import protobuf from 'protobufjs/light.js';
import type { Field, Long, Type } from 'protobufjs/light.js';

type Convert = (value: never) => unknown;

const NO_BYTES = Buffer.alloc(0);
const convertersByType = new WeakMap<Type, (decoded: object) => object>();

/**
 * Converts a message that `type` has just decoded to the form of the generated types, and reuses its lists and maps.
 * The result equals that of protobufjs's `toObject` with `loaderOptions`. But `toObject` first creates a default for
 * each field, and then overwrites it, which takes longer than decoding the message.
 */
export function toPlainObject(type: Type, decoded: object): object {
  let convert = convertersByType.get(type);
  if (convert === undefined) {
    convert = compile(type);
    convertersByType.set(type, convert);
  }
  return convert(decoded);
}

/** Generates a function with one object literal. A decoded message inherits the defaults of its missing fields. */
function compile(type: Type): (decoded: object) => object {
  // As with `toObject`, the lists come first, and then the maps.
  const fields = [...type.fieldsArray].sort(
    (a, b) => Number(b.repeated) - Number(a.repeated) || Number(b.map) - Number(a.map) || a.id - b.id,
  );
  const converters = fields.map(fieldConverter);
  const properties: string[] = [];
  const optionals: string[] = [];
  for (const [index, { name, partOf }] of fields.entries()) {
    const value = converters[index] ? `converters[${index}](decoded.${name})` : `decoded.${name}`;
    const isSet = `decoded.${name} !== null && Object.hasOwn(decoded, '${name}')`;
    if (partOf) optionals.push(`if (${isSet}) { plain.${name} = ${value}; plain.${partOf.name} = '${name}'; }`);
    else properties.push(`${name}: ${value}`);
  }
  const body = `const plain = { ${properties.join(', ')} }; ${optionals.join(' ')} return plain;`;
  return protobuf.util.codegen(['decoded'], `${type.name}$toPlain`)(body)({ converters }) as (
    decoded: object,
  ) => object;
}

/** Returns undefined if the field's decoded value needs no conversion. */
function fieldConverter(field: Field): Convert | undefined {
  const convert = valueConverter(field);
  if (convert === undefined) return undefined;
  if (field.repeated) return (items: never[]) => items.map(convert);
  if (!field.map) return convert;
  return (map: Record<string, never>) => Object.fromEntries(Object.entries(map).map(([key, it]) => [key, convert(it)]));
}

function valueConverter({ resolvedType, long, bytes }: Field): Convert | undefined {
  if (resolvedType instanceof protobuf.Enum) return (number: number) => resolvedType.valuesById[number] ?? number;
  if (resolvedType) return (decoded: object | null) => decoded && toPlainObject(resolvedType, decoded);
  if (bytes) return (value: Uint8Array) => (value.length === 0 ? NO_BYTES : value);
  return long ? decimalText : undefined;
}

/** A `Long` prints itself by repeated 64-bit division, so only negative and very large values are left to it. */
function decimalText(value: number | (Long & { toString(): string })): string {
  if (typeof value === 'number' || value.high < 0 || value.high >= 2 ** 21) return value.toString();
  return String(value.high * 2 ** 32 + (value.low >>> 0));
}
