// Tells callers that finished jobs are no longer kept, so that an empty result isn't taken for "never happened".
import { unreachable } from '@synod/base';
import { FINAL_JOB_STATES } from '@synod/jobs';
import type { JobFilter, JobRecord } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { HistoryHorizon } from '../kernel/history/history-horizons.js';
import type { History } from '../kernel/history/history.js';
import { maySee, queuesOf } from './access/caller.js';

export type Horizons = Pick<History, 'horizon'>;

/** The message `NotKept` of the API. */
export interface NotKept {
  readonly beforeMs: number;
  readonly setting: string;
  readonly reason: string;
}

type Selection = Partial<Pick<JobFilter, 'states' | 'queue' | 'schedule' | 'sinceMs'>>;

/**
 * Says from when on the selected jobs are complete, or returns undefined if none of them can have been dropped. A
 * caller who may see only some queues learns nothing about the others.
 */
export function notKeptOf(history: Horizons, selection: Selection, call: CallContext): NotKept | undefined {
  const { states = [], queue = '', schedule = '', sinceMs = 0 } = selection;
  if (states.length > 0 && !states.some((state) => FINAL_JOB_STATES.has(state))) return undefined;
  const ofSchedule = schedule === '' ? {} : { schedule };
  const queues = queue === '' ? queuesOf(call) : [queue];
  const scopes = queues.length === 0 ? [ofSchedule] : queues.map((name) => ({ queue: name, ...ofSchedule }));
  const [latest] = scopes
    .flatMap((scope) => history.horizon(scope) ?? [])
    .sort((left, right) => right.completeFromMs - left.completeFromMs);
  if (latest === undefined || latest.completeFromMs <= sinceMs) return undefined;
  const { completeFromMs, setting, queue: cause = queue } = latest;
  const reason = reasonOf(setting, cause !== '' && maySee(call, cause) ? cause : undefined);
  const outage = latest.isStoreUnreachable ? ", and the task store, which may have them, can't be read now" : '';
  return { beforeMs: completeFromMs, setting, reason: reason + outage };
}

/** Returns `notKept` if a page of jobs, newest first, reaches back to the time from which jobs are missing. */
export function ofPage(
  notKept: NotKept | undefined,
  jobs: readonly Pick<JobRecord, 'submittedAtMs'>[],
  isLastPage: boolean,
): NotKept | undefined {
  const oldestMs = isLastPage ? 0 : (jobs.at(-1)?.submittedAtMs ?? Infinity);
  return notKept !== undefined && oldestMs < notKept.beforeMs ? notKept : undefined;
}

/** Says why jobs were dropped, as a clause that follows "because". `queue` is the queue that lost them, if known. */
export function reasonOf(setting: HistoryHorizon['setting'], queue?: string): string {
  switch (setting) {
    case 'historyJobs':
      return `the history is full (--history-jobs)${queue === undefined ? '' : `, and queue ${queue} has a large share of it`}`;
    case 'historyFor':
      return 'the history has an age limit (--history-for)';
    case 'keepSucceeded':
    case 'keepFailed':
      return `${queue === undefined ? 'a queue' : `queue ${queue}`} has a limit on their age (${setting})`;
    case 'keepRuns':
      return 'a schedule keeps only its last runs (keepRuns)';
    case 'keep':
      return "a job's keep policy or a queue's limit on finished jobs has removed some";
    case 'keptRunsBudget':
      return 'the runs that schedules keep exceed their budget (keepRuns)';
    default:
      return unreachable(setting);
  }
}
