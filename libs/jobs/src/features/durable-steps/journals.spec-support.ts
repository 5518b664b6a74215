import type { AttemptRef } from '../../model/commands/commands.js';
import type { JournalWrite, JournalWriteResult } from '../../model/commands/journal-commands.js';
import type { CommandReply } from '../../model/commands/replies.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { anEnd, aWorker } from '../../testing/machine.spec-support.js';
import type { Driver } from '../../testing/machine.spec-support.js';
import { featureLabels } from '../../services/placement/worker-features.js';

type Written = JournalWrite['entry'];

export const HANDLER = { task: { kind: 'handler', handler: 'order', payload: '' } } as const satisfies Partial<JobSpec>;

export const aDurableWorker = (workerId: string) =>
  aWorker(workerId, { handlers: ['order'], labels: { [CHILD_JOBS_LABEL]: '', ...featureLabels(['journals']) } });

export const aResult = (name: string, value = '1'): Written => ({
  kind: 'step',
  name,
  durationMs: 0,
  value,
  isCaught: false,
});

export const anError = (name: string, isCaught: boolean): Written => ({
  kind: 'step',
  name,
  durationMs: 0,
  value: '',
  error: { type: 'Declined', message: 'no funds', details: '' },
  isCaught,
});

export const aSleep = (name: string, sleepMs: number): Written => ({ kind: 'sleep', name, sleepMs });

/** Applies the entries as one command of the worker w1. */
export function write(driver: Driver, ref: AttemptRef, ...entries: readonly Written[]): readonly JournalWriteResult[] {
  const writes = entries.map((entry) => ({ ...ref, entry }));
  const reply = driver.command({ type: 'writeJournal', workerId: 'w1', incarnation: 1, writes });
  if (reply.type !== 'journalWritten') throw new Error(JSON.stringify(reply));
  return reply.results;
}

export function suspend(driver: Driver, ref: AttemptRef, suspendedOn: string): CommandReply {
  return driver.finish('w1', ref, anEnd('failed', { suspendedOn }));
}

/** Gives the job an attempt on w1 that comes to the wait and suspends. */
export function runUntil(driver: Driver, jobId: JobId, wait: Written): AttemptRef {
  const ref = driver.assign(jobId, 'w1');
  write(driver, ref, wait);
  suspend(driver, ref, wait.name);
  return ref;
}

/** Lists a job's entries, such as `charge succeeded`. */
export function entriesOf(driver: Driver, jobId: JobId): readonly string[] {
  return driver.job(jobId).journal?.entries.map(({ name, state }) => `${name} ${state}`) ?? [];
}
