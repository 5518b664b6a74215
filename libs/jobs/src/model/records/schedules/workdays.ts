import { count, only, optional, text, texts } from '../../../record-declarations/cells.js';
import { record } from '../../../record-declarations/records.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import { applyTerms } from '../cluster/definition.js';

export const workdaysSpec = record({
  /** The days of the week that are working days, from `mon` to `sun`. */
  weekdays: texts,
  /** Dates such as `2026-12-25` that are not working days, in ascending order. */
  except: texts,
  /** Dates that are working days whatever their day of the week, in ascending order. */
  also: texts,
});
/**
 * Says which days are working days. The state machine only stores and compares these texts. The leader decides which
 * scheduled times fall on days off, which keeps time zones out of the replicated state.
 */
export type WorkdaysSpec = ValueOf<typeof workdaysSpec>;

export const workdaySet = record({ name: text, order: count, days: workdaysSpec });
/** A named set of working days, which schedules refer to. Available since feature level 10. */
export type WorkdaySet = ValueOf<typeof workdaySet>;

export const setWorkdaysCommand = record({
  type: only('setWorkdays'),
  name: text,
  days: workdaysSpec,
  apply: optional(applyTerms),
});
/** Creates a set of working days, or replaces its days. */
export type SetWorkdays = ValueOf<typeof setWorkdaysCommand>;

export const deleteWorkdaysCommand = record({ type: only('deleteWorkdays'), name: text, apply: optional(applyTerms) });
export type DeleteWorkdays = ValueOf<typeof deleteWorkdaysCommand>;

/**
 * The most sets of working days in a cluster. All replicas must use the same limit, so changing it needs a new feature
 * level.
 */
export const MAX_WORKDAY_SETS = 100;
