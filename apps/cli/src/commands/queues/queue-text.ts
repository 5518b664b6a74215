import type { KeyLimits, Limit, LimitSettings, Queue, QueueSettings } from '@synod/client';
import { formatRate } from '@synod/job-file';
import { localTime } from '../../output/times.js';

/** The column in which {@link fieldsText} begins the values. */
export const VALUE_COLUMN = 15;

/** One line of `queue show` or `limit show`. */
export type Field = readonly [name: string, value: string];

export type State = Pick<Queue, 'paused' | 'pausedUntilMs'> & Partial<Pick<Queue, 'jobsToReindex' | 'pausedByLimit'>>;

/** Describes the state of a queue, a named limit or a limit key. */
export function stateOf({ paused, pausedUntilMs, pausedByLimit, jobsToReindex }: State): string {
  if (paused) return 'paused';
  if (pausedUntilMs !== undefined) return `paused until ${localTime(pausedUntilMs)}`;
  if (pausedByLimit !== undefined) return `paused by limit ${pausedByLimit}`;
  return jobsToReindex === undefined ? 'active' : 'reindexing';
}

export function stateWithReason(owner: State & Pick<Queue, 'pauseReason'>): string {
  const isPaused = owner.paused || owner.pausedUntilMs !== undefined;
  return isPaused && owner.pauseReason !== '' ? `${stateOf(owner)} (${owner.pauseReason})` : stateOf(owner);
}

export function runningText({ running, settings }: Queue | Limit): string {
  const { maxRunning: most = 0 } = settings;
  return most === 0 ? String(running) : `${running}/${most}`;
}

/** Describes the rates and the limit for each key. {@link runningText} shows the total concurrency limit. */
export function limitParts({ maxRunningPerKey = 0, rate, ratePerKey }: QueueSettings | LimitSettings): string[] {
  return [
    ...(maxRunningPerKey === 0 ? [] : [`${maxRunningPerKey} a key`]),
    ...(rate === undefined ? [] : [formatRate(rate)]),
    ...(ratePerKey === undefined ? [] : [`${formatRate(ratePerKey)} a key`]),
  ];
}

export function tokenLines({ tokens, nextTokenMs }: Queue | Limit): Field[] {
  if (tokens === undefined) return [];
  return [['tokens', nextTokenMs === undefined ? String(tokens) : `${tokens}, next at ${localTime(nextTokenMs)}`]];
}

export function fieldsText(fields: readonly Field[]): string {
  return fields.map(([name, value]) => `${`${name}:`.padEnd(VALUE_COLUMN - 1)} ${value}\n`).join('');
}

/** Describes a key's own limits. Returns undefined if it has none. */
export function keyLimitsText({ maxRunning, rate }: KeyLimits): string | undefined {
  const parts = [
    ...(maxRunning === undefined ? [] : [`${maxRunning} at once`]),
    ...(rate === undefined ? [] : [formatRate(rate)]),
  ];
  return parts.length === 0 ? undefined : parts.join('; ');
}
