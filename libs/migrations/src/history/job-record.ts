import type { JobRecord } from '@synod/jobs';

/** A finished job of version 0.1 is this byte, followed by JSON. */
const FORMAT_VERSION = 1;

/** Decodes a finished job in the history format of version 0.1. Throws if the bytes are not such a job. */
export function decodeJobRecord(bytes: Buffer): JobRecord {
  const record: unknown = bytes[0] === FORMAT_VERSION ? JSON.parse(bytes.toString('utf8', 1)) : undefined;
  if (
    !isObject(record) ||
    typeof record.jobId !== 'string' ||
    !isObject(record.spec) ||
    !Array.isArray(record.attempts)
  ) {
    throw new Error('a record of the history is not a job');
  }
  record.finishedAtMs ??= undefined;
  // Records written by early versions have no `drainedAttempts` field.
  record.drainedAttempts ??= 0;
  for (const attempt of record.attempts as Record<string, unknown>[]) {
    attempt.startedAtMs ??= undefined;
    attempt.finishedAtMs ??= undefined;
    attempt.end ??= undefined;
    if (isObject(attempt.end)) attempt.end.exitCode ??= undefined;
  }
  return record as unknown as JobRecord;
}

function isObject(value: unknown): value is Record<string, unknown> {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}
