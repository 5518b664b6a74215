// BullMQ's counters go on after a manual retry, while the cluster's start again, and a record keeps only its last
// attempts. So each later attempt notes the counters in its log, and counting goes on from the newest note.
import type { JobJson } from 'bullmq';
import type { Attempt, Job } from '../../index.js';
import { warn } from '../errors.js';
import { textOf, type Envelope } from './envelope.js';
import { LOCK_EXPIRED, NOT_STARTED, hasNote } from './log-lines.js';

/** The error type of a prefetched attempt that was lost without a recorded start. */
export const START_UNKNOWN = 'startUnknown';
/** The error types of lost attempts that count as never having reached a handler. */
const UNSTARTED_ERRORS = new Set(['notStarted', 'undelivered', START_UNKNOWN]);

const COUNTERS_NOTE = /^\[bullmq\] Earlier attempts: (\d+) made, (\d+) started, (\d+) stalled\.$/m;

type Counters = Pick<JobJson, 'attemptsMade' | 'attemptsStarted' | 'stalledCounter'>;

/** The counters of the attempts before `attempt`. */
interface Earlier {
  readonly attempt: number;
  readonly made: number;
  readonly started: number;
  readonly stalled: number;
}

/** Returns the note for an attempt that has begun with these counters. */
export function countersNote({ attemptsMade, attemptsStarted, stalledCounter }: Counters): string {
  return `[bullmq] Earlier attempts: ${attemptsMade} made, ${attemptsStarted - 1} started, ${stalledCounter} stalled.`;
}

export function hasStalled(attempt: Attempt): boolean {
  if (attempt.state !== 'lost') return hasNote(attempt, LOCK_EXPIRED);
  return attempt.message !== 'drained' && !UNSTARTED_ERRORS.has(attempt.errorType);
}

/** False for an attempt that its worker gave back before BullMQ saw it. */
export function wasStarted(attempt: Attempt): boolean {
  if (hasNote(attempt, NOT_STARTED)) return false;
  return attempt.startedAtMs !== undefined || attempt.finishedAtMs === undefined || hasStalled(attempt);
}

function wasMade({ state }: Attempt): boolean {
  return state === 'failed' || state === 'succeeded';
}

export function countersOf(job: Job, envelope: Envelope): Counters {
  const earlier = notedCounters(job) ?? droppedCounters(job, envelope);
  const count = (before: number, counts: (attempt: Attempt) => boolean, resetAt = 0) => {
    const later = job.attempts.filter(({ attempt }) => attempt >= earlier.attempt && attempt > resetAt);
    return (resetAt < earlier.attempt ? before : 0) + later.filter(counts).length;
  };
  return {
    attemptsMade: count(earlier.made, wasMade, envelope.madeResetAt),
    attemptsStarted: count(earlier.started, wasStarted, envelope.startedResetAt),
    stalledCounter: count(earlier.stalled, hasStalled),
  };
}

function notedCounters({ attempts }: Job): Earlier | undefined {
  for (const { attempt, stdoutTail } of attempts.toReversed()) {
    const [, made, started, stalled] = COUNTERS_NOTE.exec(textOf(stdoutTail)) ?? [];
    if (made) return { attempt, made: Number(made), started: Number(started), stalled: Number(stalled) };
  }
  return undefined;
}

/** Derives the counters of the attempts that the record has dropped from the cluster's own, for a job without a note. */
function droppedCounters(job: Job, { madeResetAt = 0, startedResetAt = 0, fromRedis }: Envelope): Earlier {
  const { attempts, failedAttempts, lostAttempts, retriedAtMs } = job;
  const attempt = attempts[0]?.attempt ?? 1;
  const dropped = attempt - 1;
  const kept = (state: Attempt['state']) => attempts.filter((candidate) => candidate.state === state).length;
  const isUnknown = retriedAtMs !== undefined && dropped > madeResetAt;
  if (isUnknown)
    warn('A retried job has more attempts than Synod keeps, so its attemptsMade counts all the dropped ones as made.');
  const madeOnRedis = madeResetAt === 0 ? (fromRedis?.attemptsMade ?? 0) : 0;
  const startedOnRedis = startedResetAt === 0 ? (fromRedis?.attemptsStarted ?? 0) : 0;
  return {
    attempt,
    made: madeOnRedis + (isUnknown ? dropped - madeResetAt : Math.max(0, failedAttempts - kept('failed'))),
    started: startedOnRedis + dropped - startedResetAt,
    stalled: (fromRedis?.stalledCounter ?? 0) + Math.max(0, lostAttempts - kept('lost')),
  };
}
