import { FIRST_FEATURE_LEVEL } from '@synod/jobs';
import { named } from './positions.js';
import type { Fields } from './positions.js';

const FIELDS: Readonly<Record<string, string>> = {
  submittedRange: 'slot firstIndex count replayed',
  jobCancelled: 'jobId alreadyFinal',
  attemptsLost: 'lost',
  workerEvicted: 'evicting',
  timeAdvanced: 'fired moreDue',
  jobChanged: 'jobId revision',
  queueChanged: 'revision',
  queueRedriven: 'redriven more',
  scheduleChanged: 'revision change',
  scheduleTriggered: 'outcome reason jobId',
  scheduleBackfilled: 'fired skipped',
};

const REFUSAL_FIELDS: Readonly<Record<string, string>> = {
  jobUnknown: 'jobId',
  incarnationOutdated: 'newest',
  workerUnknown: 'workerId',
  scheduleUnknown: 'scheduleId',
  tooManySchedules: 'limit',
  tooManyJobs: 'limit',
  tooManyQueues: 'limit',
  idempotencyKeyReused: 'idempotencyKey',
  featureLevelTooLow: 'needed level',
  revisionMismatch: 'revision',
  jobStateUnfit: 'jobId state',
};

/**
 * Decodes the lists in replies that version 0.1 stored as strings, with one base-36 digit per element. The key is the
 * reply type. The value is the name of the list field, followed by the meanings of the digits 0, 1, 2 and so on.
 */
const DIGITS: Readonly<Record<string, readonly [field: string, ...words: (string | undefined)[]]>> = {
  jobsAssigned: [
    'refusals',
    undefined,
    'jobChanged',
    'jobUnknown',
    'workerGone',
    'workerFull',
    'workerUnfit',
    'workerNotActive',
    'jobExpired',
    'keyFull',
    'queuePaused',
    'queueFull',
    'rateLimited',
  ],
  attemptsReported: ['outcomes', undefined, 'applied', 'duplicate', 'stale'],
  schedulesFired: ['refusals', undefined, 'scheduleUnknown', 'scheduleChanged', 'notDue'],
};

export function replyOf([type, ...values]: Fields): object {
  if (type === 'refused') {
    const [code, ...rest] = values as unknown as readonly [string, ...unknown[]];
    return { type, refusal: { code, ...named(REFUSAL_FIELDS[code] ?? '', rest) } };
  }
  // Version 0.1 may have stored a feature level below `FIRST_FEATURE_LEVEL`. That is the lowest level supported, so
  // raise the stored level to it.
  if (type === 'featureLevelSet') return { type, level: Math.max(FIRST_FEATURE_LEVEL, values[0] as number) };
  const digits = DIGITS[type as string];
  if (digits === undefined) return { type, ...named(FIELDS[type as string] ?? '', values) };
  const [field, ...words] = digits;
  return { type, [field]: Array.from(values[0] as string, (digit) => words[Number.parseInt(digit, 36)]) };
}
