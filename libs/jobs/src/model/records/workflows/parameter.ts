import { added, integer, only, optional, text, texts, word } from '../../../record-declarations/cells.js';
import { hashedOnce, list, record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { since } from '../../../record-declarations/since.js';
import { webhookDelivery } from '../schedules/webhook.js';

const parameterType = word('string', 'integer', 'number', 'boolean', 'date');
export type ParameterType = ValueOf<typeof parameterType>;

export const parameter = record({
  name: text,
  type: parameterType,
  /** The value of a run that gives none. A parameter without a default is required. */
  default: optional(text),
  /** The allowed values. If present, the list is not empty. */
  enum: optional(texts),
  /** A regular expression for the whole value. The coordinator checks it, and the state machine never reads it. */
  pattern: optional(text),
  description: optional(text),
});
/** The declaration of a parameter. Available since feature level 10. */
export type Parameter = ValueOf<typeof parameter>;

const parameterValue = record({ name: text, type: parameterType, value: text });
/** The value of a parameter in one run, as the exact text that was given. */
export type ParameterValue = ValueOf<typeof parameterValue>;

export const runInputs = hashedOnce(
  record({
    /** The value of each parameter, in the order of their declarations. If present, the list is not empty. */
    params: added(list(parameterValue)),
    /**
     * The day that the run is for, such as `2026-12-20`. A job that a schedule submitted stores its day in its firing
     * instead, so that the jobs of a schedule without parameters still share one spec.
     */
    date: added(text),
    /** The request that started the run, if it came through the schedule's webhook. */
    webhook: added(webhookDelivery),
    /**
     * The schedule and the scheduled time that the run is for. Like the date, they are in the firing of a job that a
     * schedule submitted. They don't make a job a run of the schedule: only a firing does. `otherDay` and
     * `noTime` are those of the firing, and reach the firing of a copy this way.
     */
    schedule: added(
      since(
        13,
        record({
          scheduleId: text,
          nominalMs: integer,
          otherDay: optional(only(true)),
          noTime: added(since(14, only(true)), 'noTime'),
        }),
      ),
    ),
  }),
);
/**
 * What a run is for. A run shares these values with its child jobs, its copies and its `onFailure` job. They are stored
 * once, with the outermost job, and `inputsOf` reads them. Available since feature level 10.
 */
export type RunInputs = ValueOf<typeof runInputs>;
