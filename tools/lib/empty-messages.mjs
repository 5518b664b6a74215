// Generates the received form of each empty message, which the direct codec of libs/wire fills in. V8 creates an object
// literal many times faster than an object whose properties are added in a loop.
import protobuf from 'protobufjs';
import { HEADER, INT64, isEnum, isMessage, itemsOf } from './converters.mjs';

const SCALAR_DEFAULTS = { string: "''", bool: 'false', bytes: 'NO_BYTES' };

export function emptyMessagesModule(root) {
  const creators = itemsOf(root, protobuf.Type).map((type) => `  ${type.name}: () => (${literalOf(type)}),\n`);
  return `${HEADER}
const NO_BYTES = /* @__PURE__ */ Buffer.alloc(0);

/** For each message of synod.v1, a function that creates its received form with no field set. */
export const EMPTY_MESSAGES: Readonly<Record<string, () => Record<string, unknown>>> = {
${creators.join('')}};
`;
}

/** The properties have the loader's order: lists, maps and then the rest. The members of a oneof are absent. */
function literalOf(type) {
  const rank = (field) => (field.repeated ? 0 : field.map ? 1 : 2);
  const fields = type.fieldsArray.filter((field) => !field.partOf).sort((a, b) => rank(a) - rank(b) || a.id - b.id);
  if (fields.length === 0) return '{}';
  return `{\n${fields.map((field) => `    ${field.name}: ${defaultOf(field)},\n`).join('')}  }`;
}

function defaultOf(field) {
  if (field.repeated) return '[]';
  if (field.map) return '{}';
  if (isMessage(field)) return 'null';
  if (isEnum(field)) return `'${field.resolvedType.valuesById[0]}'`;
  return INT64.has(field.type) ? "'0'" : (SCALAR_DEFAULTS[field.type] ?? '0');
}
