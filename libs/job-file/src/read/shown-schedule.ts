import type { JobSpec } from '@synod/client';
import { messageShape, type FieldShape } from '@synod/wire';
import { flag, integer, isFields, malformed, refuseUnknown, scalar, textMap, type Fields } from './fields.js';
import type { FilePlace } from './file-place.js';
import { parseSchedule, type ScheduleOfFile } from './schedules.js';
import { parseResources } from './steps.js';

/** Whether a value is a schedule as output by `schedule show` or `schedule list` (JSON or YAML), or by the HTTP API. */
export function isShownSchedule(value: unknown): value is Fields {
  return isFields(value) && value['scheduleId'] !== undefined && value['spec'] !== undefined;
}

/**
 * Parses a schedule in the form that `schedule show` prints. Only its definition and paused state are read. Runtime
 * status, such as counts and past runs, is ignored.
 */
export function parseShownSchedule(
  { scheduleId, spec, paused, pauseReason }: Fields,
  place: FilePlace,
): ScheduleOfFile {
  const id = scalar(scheduleId, place.at('scheduleId'));
  const at = place.at('spec', `schedule ${id}`);
  return {
    place: at,
    scheduleId: id,
    spec: parseSchedule(spec, at, (job, placeOfJob) => asShown<JobSpec>('JobSpec', job, placeOfJob)),
    paused: paused === undefined ? undefined : flag(paused, place.at('paused')),
    pauseReason: pauseReason === undefined ? undefined : scalar(pauseReason, place.at('pauseReason')),
  };
}

/**
 * Parses a message that uses the client's field names and units instead of the job file's shorter ones. Empty strings,
 * which the HTTP API returns for unset fields, are skipped.
 */
function asShown<Message>(message: string, value: unknown, place: FilePlace): Message {
  if (!isFields(value)) throw malformed(place, 'needs a mapping');
  const { fields } = messageShape(message);
  refuseUnknown(
    value,
    fields.map(({ name }) => name),
    place,
  );
  const given = fields.filter(({ name }) => isGiven(name, value[name]));
  return Object.fromEntries(
    given.map((field) => [field.name, fieldOf(field, value[field.name], place.at(field.name))]),
  ) as Message;
}

function isGiven(name: string, value: unknown): boolean {
  // A task always has a command, which is empty if the task is a script.
  if (value === '') return name === 'command';
  return value !== undefined && !(name === 'items' && isEmptyList(value));
}

function isEmptyList(value: unknown): boolean {
  return Array.isArray(value) && value.length === 0;
}

function fieldOf(field: FieldShape, value: unknown, place: FilePlace): unknown {
  if (field.isMap) return field.type === 'double' ? parseResources(value, place) : textMap(value, place);
  if (!field.repeated) return itemOf(field, value, place);
  if (!Array.isArray(value)) throw malformed(place, 'needs a list');
  return value.map((item, index) => itemOf(field, item, place.at(index, '')));
}

function itemOf({ kind, type }: FieldShape, value: unknown, place: FilePlace): unknown {
  if (kind === 'message') return asShown(type, value, place);
  if (type === 'bool') return flag(value, place);
  if (type === 'bytes') return Buffer.from(scalar(value, place), 'base64');
  return kind === 'enum' || type === 'string' ? scalar(value, place) : integer(value, place);
}
