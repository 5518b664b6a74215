import { definitionOf } from '../notices/schedule-errors.js';
import { jobFields, limitFields, parameterFields, pauseField, queueFields, scheduleFields } from './exported-file.js';
import { jobFromJson, limitSettingsFromJson, queueSettingsFromJson, scheduleSpecFromJson } from './from-json.js';
import { literalKeysField, literalKeysWithoutTimes } from './literal-keys.js';
import { yamlText } from './yaml-text.js';

// Each function writes one job, schedule, queue or named limit, as the HTTP API returns it, as a YAML job file.

interface ScheduleJson {
  readonly scheduleId: string;
  readonly spec: object | undefined;
  readonly paused: boolean;
  /** Absent if the schedule is paused or has no more times. */
  readonly nextNominalMs?: number | string | undefined;
}

interface QueueJson {
  readonly queue: string;
  readonly settings: object | undefined;
  readonly paused: boolean;
}

interface LimitJson {
  readonly name: string;
  readonly settings: object | undefined;
  readonly paused: boolean;
}

/** The values of the job's parameters become their defaults, so that the file runs with them again. */
export function jobFile(json: object): string {
  const { params = [], paramValues = {}, ...job } = jobFromJson(json);
  const valued = params.map((declared) =>
    Object.hasOwn(paramValues, declared.name) ? { ...declared, default: String(paramValues[declared.name]) } : declared,
  );
  const fields = { ...jobFields(job), ...(valued.length === 0 ? {} : { params: parameterFields(valued) }) };
  return yamlText({ jobs: [{ ...fields, ...literalKeysField(job) }] }, ['binary']);
}

export function scheduleFile({ scheduleId, spec: json, paused, nextNominalMs }: ScheduleJson): string {
  const spec = json && scheduleSpecFromJson(json);
  const fields = spec && {
    ...scheduleFields({ spec, paused }),
    ...literalKeysWithoutTimes(definitionOf(spec), nextNominalMs !== undefined),
  };
  return yamlText({ schedules: { [scheduleId]: fields ?? {} } }, ['binary']);
}

/** Unlike an export, this writes a queue without settings too. */
export function queueFile({ queue, settings, paused }: QueueJson): string {
  const fields = { ...pauseField({ paused }), ...(settings && queueFields(queueSettingsFromJson(settings))) };
  return yamlText({ queues: { [queue]: fields } });
}

export function limitFile({ name, settings, paused }: LimitJson): string {
  const fields = { ...pauseField({ paused }), ...(settings && limitFields(limitSettingsFromJson(settings))) };
  return yamlText({ limits: { [name]: fields } });
}
