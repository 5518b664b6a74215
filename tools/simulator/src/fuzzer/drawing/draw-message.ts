import { ENUM_NAMES, messageShape } from '@synod/wire';
import type { FieldShape } from '@synod/wire';
import { FIELD_HINTS, isCalled, nestingLevelOf } from './field-hints.js';
import type { FieldHint, Place } from './field-hints.js';
import type { Situation } from './situation.js';

export type Message = Record<string, unknown>;

/** How likely a field is to be set. Each log picks one of these for each field. */
const CHANCES = [0, 0, 0.05, 0.3, 0.7];
/** A message with few fields sets each more often, because it would otherwise mostly be empty. */
const SMALL_MESSAGE_CHANCES = [0, 0, 0.2, 0.5, 0.9];
const SMALL_MESSAGE_FIELDS = 7;
/** Each value of an enum is a feature of its own, so such a field is set more often. */
const ENUM_CHANCES = [0, 0.4, 0.8];
/** The state machine passes most fields of a task on without reading them, so they are rare. */
const TASK_CHANCES = [0, 0, 0, 0, 0, 0.05, 0.5];
const TASKS = ['ExecTask', 'HttpTask', 'WorkflowTask'];
/** Messages that contain themselves, such as a job with its on-failure job, end at this depth. */
const MAX_DEPTH = 8;
/** Each level of nested workflows adds `workflow`, `steps` and `job` to a path. They don't count towards the depth. */
const FIELDS_PER_NESTING_LEVEL = 3;

const HINTS_BY_MESSAGE = new Map<string, Map<string, FieldHint>>();
for (const [name, hint] of Object.entries(FIELD_HINTS)) {
  const [message = '', field] = name.split('.');
  if (field === undefined) continue;
  HINTS_BY_MESSAGE.set(message, (HINTS_BY_MESSAGE.get(message) ?? new Map<string, FieldHint>()).set(field, hint));
}

/**
 * Draws a message from its declaration in the protos. Each field is drawn independently of all others, so the message
 * may well be invalid.
 */
export function drawMessage(situation: Situation, name: string): Message {
  return drawFields({ ...situation, path: [], index: 0 }, name);
}

/** Returns a copy of `original`. Some of its fields, at any depth, get new random values or are left out. */
export function editMessage(situation: Situation, name: string, original: object): Message {
  return editFields({ ...situation, path: [], index: 0 }, name, asJson(original) as Message);
}

function drawFields(place: Place, name: string): Message {
  const { fields, alternatives } = messageShape(name);
  const chosen = alternatives.map((group) =>
    place.dice.weighted(group, (field) => (hintOf(name, field).weight?.(place) ?? 1) * habitOf(place, name, field)),
  );
  const message: Message = {};
  for (const field of fields) {
    const isAlternative = alternatives.some((group) => group.includes(field.name));
    const isSet = isAlternative ? chosen.includes(field.name) : isDrawn(place, name, field);
    if (isSet) message[field.name] = drawField(place, name, field);
  }
  return message;
}

function editFields(place: Place, name: string, original: Message): Message {
  const { fields, alternatives } = messageShape(name);
  const message: Message = {};
  for (const field of fields) {
    const value = original[field.name] ?? undefined;
    const isAlternative = alternatives.some((group) => group.includes(field.name));
    const isStructure = isAlternative || hintOf(name, field.name).chance !== undefined;
    if (!isStructure && (value === undefined || place.dice.chance(0.3)) && isDrawn(place, name, field))
      message[field.name] = drawField(place, name, field);
    else if (value !== undefined && (isStructure || place.dice.chance(0.95))) {
      message[field.name] = field.kind === 'message' ? editNested(place, field, value) : value;
    }
  }
  return message;
}

function editNested(outer: Place, field: FieldShape, value: unknown): unknown {
  if (outer.dice.chance(0.5)) return value;
  const place = within(outer, field);
  if (!field.repeated) return editFields(place, field.type, value as Message);
  return (value as Message[]).map((item, index) => editFields({ ...place, index }, field.type, item));
}

/** Converts bytes to base64, at any depth. */
function asJson(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (typeof value !== 'object' || value === null) return value;
  if (Array.isArray(value)) return value.map(asJson);
  return Object.fromEntries(Object.entries(value).map(([name, field]) => [name, asJson(field)]));
}

function isDrawn(place: Place, message: string, field: FieldShape): boolean {
  const { dice, path } = place;
  const depth = path.length - FIELDS_PER_NESTING_LEVEL * nestingLevelOf(place);
  if (field.kind === 'message' && depth >= MAX_DEPTH) return false;
  const { chance } = hintOf(message, field.name);
  if (chance !== undefined) return dice.chance(typeof chance === 'number' ? chance : chance(place));
  // The rejection of a journal write names no fields, so the write can't be repaired and must be valid at once.
  if (isCalled(place) && dice.chance(0.7)) return false;
  if (field.kind === 'enum' && !TASKS.includes(message)) return dice.chance(dice.habit(field, ENUM_CHANCES));
  if (TASKS.includes(message)) return dice.chance(dice.habit(field, TASK_CHANCES));
  const isSmall = messageShape(message).fields.length <= SMALL_MESSAGE_FIELDS;
  return dice.chance(dice.habit(field, isSmall ? SMALL_MESSAGE_CHANCES : CHANCES));
}

function habitOf({ dice }: Place, message: string, alternative: string): number {
  return dice.habit(`${message}.${alternative}`, [0.2, 1, 1, 5]);
}

function drawField(outer: Place, message: string, field: FieldShape): unknown {
  const place = within(outer, field);
  const { dice } = place;
  const { values, length } = hintOf(message, field.name);
  if (values !== undefined) return typeof values === 'function' ? values(place) : dice.pick(values);
  if (field.isMap) return { [dice.pick(['a', 'b'])]: drawValue(place, field) };
  if (!field.repeated) return drawValue(place, field);
  return Array.from({ length: length?.(place) ?? dice.integer(1, 2) }, (_, index) =>
    drawValue({ ...place, index }, field),
  );
}

function drawValue(place: Place, { kind, type, name }: FieldShape): unknown {
  const { dice, nowMs } = place;
  if (kind === 'message') return drawFields(place, type);
  if (kind === 'enum') return dice.pick(Object.values<string>(ENUM_NAMES[type as keyof typeof ENUM_NAMES]));
  if (type === 'bool') return true;
  if (type === 'string') return dice.pick(['a', 'b']);
  if (type === 'bytes') return Buffer.from(dice.pick(['{}', 'größe'])).toString('base64');
  if (name.endsWith('AtMs')) return nowMs + dice.pick([-1_000, 500, 5_000, 60_000]);
  return name.endsWith('Ms') ? dice.pick([100, 1_000, 5_000, 60_000]) : dice.integer(1, 3);
}

function within(place: Place, field: FieldShape): Place {
  return { ...place, path: [...place.path, field.name] };
}

function hintOf(message: string, field: string): FieldHint {
  return HINTS_BY_MESSAGE.get(message)?.get(field) ?? FIELD_HINTS[field] ?? {};
}
