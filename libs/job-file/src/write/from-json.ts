import type { JobSpec, LimitSettings, QueueSettings, ScheduleSpec } from '@synod/client';
import {
  ENUM_NAMES,
  messageShape,
  readJobSpec,
  readLimitSettings,
  readQueueSettings,
  readScheduleSpec,
  type FieldShape,
} from '@synod/wire/browser';
import type { Fields } from '../read/fields.js';

// Converts the JSON of the HTTP API to the client's types, with the generated converters that the client uses too. The
// client itself needs Node.

export function jobFromJson(json: object): JobSpec {
  return withTask(readJobSpec(wireOf('JobSpec', json)));
}

/** A job from the cluster has exactly one task, which the converter's type doesn't say. */
function withTask(job: object | undefined): JobSpec {
  return job as JobSpec;
}

export function queueSettingsFromJson(json: object): QueueSettings {
  return readQueueSettings(wireOf('QueueSettings', json));
}

export function limitSettingsFromJson(json: object): LimitSettings {
  return readLimitSettings(wireOf('LimitSettings', json));
}

export function scheduleSpecFromJson(json: object): ScheduleSpec {
  const { timing, job, ...rules } = readScheduleSpec(wireOf('ScheduleSpec', json));
  const spec = { ...rules, job: withTask(job) };
  if (timing?.cron === undefined) return { ...spec, timing: timing?.interval ?? { onRequest: true } };
  const { expression, ...clock } = timing.cron;
  return { ...spec, timing: { cron: expression, ...clock } };
}

/** The JSON form differs from a received message only in its enums, which are words, and its bytes, which are base64. */
function wireOf<Message>(message: string, json: object): Message {
  const given = json as Fields;
  const fields = messageShape(message).fields.flatMap((field) => {
    if (given[field.name] !== undefined) return [[field.name, fieldOf(field, given[field.name])]];
    // An older coordinator leaves out the lists and maps that it doesn't know.
    if (field.isMap) return [[field.name, {}]];
    return field.repeated ? [[field.name, []]] : [];
  });
  return Object.fromEntries(fields) as Message;
}

function fieldOf(field: FieldShape, value: unknown): unknown {
  if (field.isMap) return value;
  return Array.isArray(value) ? value.map((item) => itemOf(field, item)) : itemOf(field, value);
}

const WIRE_NAMES: Readonly<Record<string, Readonly<Record<string, string>>>> = ENUM_NAMES;

function itemOf({ kind, type }: FieldShape, value: unknown): unknown {
  if (kind === 'message') return wireOf(type, value as object);
  if (kind === 'enum') return WIRE_NAMES[type]?.[value as string];
  return type === 'bytes' ? Uint8Array.from(atob(value as string), (character) => character.charCodeAt(0)) : value;
}
