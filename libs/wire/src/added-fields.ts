// Finds the fields that were added to the API after the first 0.2 release (feature level 9), so that no older program
// drops one (ADR 0025). A field is named as `Message.field`. A new value of an enum counts as a field, and is named as
// `Enum.VALUE`.
import { ADDED_FIELDS } from './generated/added_fields.js';
import { messageShape } from './schema.js';
import type { FieldShape } from './schema.js';

/**
 * Returns the fields added after the first 0.2 release that are set in `value`, at any depth, each once. `value` is a
 * message of the type `message`, either received or to be sent. A field at its default value is not set.
 */
export function addedFieldsIn(message: string, value: object): string[] {
  const found = new Set<string>();
  collect(message, value, found);
  return [...found];
}

const addedFieldsByMessage = new Map<string, readonly string[]>();

/** Returns all fields added after the first 0.2 release that a message of this type can hold, at any depth. */
export function addedFieldsOf(message: string): readonly string[] {
  const fields = addedFieldsByMessage.get(message) ?? findAddedFields(message);
  addedFieldsByMessage.set(message, fields);
  return fields;
}

function findAddedFields(message: string): string[] {
  const types = new Set([message]);
  const enums = new Set<string>();
  for (const type of types) {
    for (const field of messageShape(type).fields) {
      if (field.kind === 'message') types.add(field.type);
      if (field.kind === 'enum') enums.add(field.type);
    }
  }
  return [...ADDED_FIELDS].filter((name) => types.has(ownerOf(name)) || enums.has(ownerOf(name)));
}

/** Whether this version knows a field of this name that the first 0.2 release doesn't have. */
export function isAddedField(name: string): boolean {
  return ADDED_FIELDS.has(name);
}

function collect(message: string, value: object, found: Set<string>): void {
  for (const { field, addedName } of watchedFieldsOf(message)) {
    const content = (value as Readonly<Record<string, unknown>>)[field.name];
    if (content === undefined || content === null) continue;
    const isCollection = field.repeated || field.isMap;
    const items: readonly unknown[] = isCollection ? Object.values(content) : [content];
    const isSet = isCollection ? items.length > 0 : field.optional || !isDefault(field, content);
    if (!isSet) continue;
    if (addedName !== undefined) found.add(addedName);
    for (const item of items) collectFromItem(field, item, found);
  }
}

function collectFromItem({ kind, type }: FieldShape, item: unknown, found: Set<string>): void {
  if (kind === 'message' && typeof item === 'object' && item !== null) collect(type, item, found);
  if (kind === 'enum' && typeof item === 'string' && ADDED_FIELDS.has(`${type}.${item}`)) found.add(`${type}.${item}`);
}

function isDefault({ kind, type }: FieldShape, content: unknown): boolean {
  if (kind === 'message') return false;
  if (kind === 'enum') return content === 0 || String(content).endsWith('_UNSPECIFIED');
  if (type === 'string' || type === 'bytes') return (content as string | Uint8Array).length === 0;
  return Number(content) === 0;
}

/** A field that is new, or whose type can hold something new. */
interface WatchedField {
  readonly field: FieldShape;
  /** The field's full name if the field itself is new. */
  readonly addedName: string | undefined;
}

const watchedFields = new Map<string, readonly WatchedField[]>();

/** Returns the few fields of a message that are worth looking at, which keeps the check of each request cheap. */
function watchedFieldsOf(message: string): readonly WatchedField[] {
  let watched = watchedFields.get(message);
  if (watched === undefined) {
    watched = messageShape(message).fields.flatMap((field): WatchedField[] => {
      const name = `${message}.${field.name}`;
      if (ADDED_FIELDS.has(name)) return [{ field, addedName: name }];
      return canHoldAddedFields(field) ? [{ field, addedName: undefined }] : [];
    });
    watchedFields.set(message, watched);
  }
  return watched;
}

function canHoldAddedFields({ kind, type }: FieldShape): boolean {
  if (kind === 'message') return addedFieldsOf(type).length > 0;
  return kind === 'enum' && [...ADDED_FIELDS].some((name) => ownerOf(name) === type);
}

/** Returns the message or enum that a full name belongs to. */
function ownerOf(name: string): string {
  return name.slice(0, name.indexOf('.'));
}
