import { DATE_FORM, isCalendarDay } from '@synod/jobs';
import type { JobFilter, JobState } from '@synod/jobs';
import { FILTER_MAX_UNIQUE_KEYS } from '@synod/wire';
import type { WireJobFilter } from '@synod/wire';
import { jobStates } from '../enums.js';
import { readLabels } from '../validation/rules.js';
import { shown } from '../validation/violations.js';
import type { TextRule, Violations } from '../validation/violations.js';

/** The rule for filter values. Any name is allowed: an unknown queue, for example, simply matches no jobs. */
export const FILTER_VALUE_RULE: TextRule = { maxCharacters: 1_000 };

/** Reads job filter fields, either from a JobFilter message or from a list request that has the same fields. */
export function readFilter(wire: Partial<WireJobFilter>, violations: Violations, prefix = ''): JobFilter {
  const states: JobState[] = [];
  for (const [index, wireState] of (wire.states ?? []).entries()) {
    const state = jobStates.fromWire(wireState);
    if (state === undefined) violations.add(prefix, `states[${index}]`, `is not a state of jobs: ${wireState}`);
    else states.push(state);
  }
  const queue = violations.text(prefix, 'queue', wire.queue, FILTER_VALUE_RULE);
  const labels = readLabels(violations, prefix, 'labels', wire.labels);
  const schedule = violations.text(prefix, 'schedule', wire.schedule, FILTER_VALUE_RULE);
  const worker = violations.text(prefix, 'worker', wire.worker, FILTER_VALUE_RULE);
  const text = violations.text(prefix, 'text', wire.text, FILTER_VALUE_RULE).toLowerCase();
  if (wire.awaitingSignal && states.some((state) => state !== 'waiting')) {
    violations.add(prefix, 'states', 'can only be waiting for steps that await a signal: leave it out');
  }
  const uniqueKey = violations.text(prefix, 'unique_key', wire.uniqueKey, FILTER_VALUE_RULE);
  if (wire.uniqueKey === '') violations.add(prefix, 'unique_key', 'is empty: give a key, or leave it out');
  const uniqueKeys = readUniqueKeys(wire, violations, prefix);
  const limitKey = violations.text(prefix, 'limit_key', wire.limitKey, FILTER_VALUE_RULE);
  if (wire.limitKey === '') violations.add(prefix, 'limit_key', 'is empty: give a key, or leave it out');
  const handler = violations.text(prefix, 'handler', wire.handler, FILTER_VALUE_RULE);
  if (wire.handler === '') violations.add(prefix, 'handler', 'is empty: give a name, or leave it out');
  const { date } = wire;
  if (date !== undefined && !isCalendarDay(date)) {
    violations.add(prefix, 'date', `must be ${DATE_FORM}, not ${shown(date)}`);
  }
  return {
    // Naming the state keeps the search out of the job history.
    states: wire.awaitingSignal ? ['waiting'] : states,
    queue,
    ...(wire.sinceMs === undefined ? {} : { sinceMs: violations.unsigned(prefix, 'since_ms', wire.sinceMs) }),
    ...(wire.untilMs === undefined ? {} : { untilMs: violations.unsigned(prefix, 'until_ms', wire.untilMs) }),
    ...(schedule === '' ? {} : { schedule }),
    ...(worker === '' ? {} : { worker }),
    ...(uniqueKey === '' ? {} : { uniqueKey }),
    ...(uniqueKeys.length === 0 ? {} : { uniqueKeys: new Set(uniqueKeys) }),
    ...(limitKey === '' ? {} : { limitKey }),
    ...(handler === '' ? {} : { handler }),
    ...(wire.childJobs ? { childJobs: true } : {}),
    ...(wire.awaitingSignal ? { awaitingSignal: true } : {}),
    ...(wire.needsAttention ? { needsAttention: true } : {}),
    ...(date === undefined ? {} : { date }),
    ...(text === '' ? {} : { text }),
    ...(Object.keys(labels).length === 0 ? {} : { labels }),
  };
}

function readUniqueKeys(wire: Partial<WireJobFilter>, violations: Violations, prefix: string): string[] {
  const keys = violations.list(prefix, 'unique_keys', wire.uniqueKeys, FILTER_MAX_UNIQUE_KEYS);
  if (keys.length > 0 && wire.uniqueKey !== undefined)
    violations.add(prefix, 'unique_keys', 'excludes unique_key: give only one of them');
  return keys.map((key, index) => {
    if (key === '') violations.add(prefix, `unique_keys[${index}]`, 'is empty: give a key, or leave it out');
    return violations.text(prefix, `unique_keys[${index}]`, key, FILTER_VALUE_RULE);
  });
}
