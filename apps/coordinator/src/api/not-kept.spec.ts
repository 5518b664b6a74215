import { mintJobId } from '@synod/jobs';
import type { JobsView } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import type { StatusDescription } from '@synod/wire';
import { setCaller } from './access/caller.js';
import type { Caller } from './access/caller.js';
import { notKeptOf, ofPage } from './not-kept.js';
import type { Horizons } from './not-kept.js';
import { explainUnknownJob } from './unknown-job.js';

/** The queue `web` has lost jobs to the size limit, and the queue `mail`, earlier, to its own retention. */
const history: Horizons = {
  horizon({ queue } = {}) {
    if (queue === undefined) return { completeFromMs: 2_000, setting: 'historyJobs', queue: 'web' };
    if (queue === 'web') return { completeFromMs: 2_000, setting: 'historyJobs' };
    return queue === 'mail' ? { completeFromMs: 1_000, setting: 'keepSucceeded' } : undefined;
  },
};

function callOf(...queues: string[]): CallContext {
  const call = {} as CallContext;
  setCaller(call, { queues } as unknown as Caller);
  return call;
}

describe('the notice about jobs that are no longer kept', () => {
  it('names the time, the setting and the queue', () => {
    expect(notKeptOf(history, { queue: 'mail' }, callOf())).toEqual({
      beforeMs: 1_000,
      setting: 'keepSucceeded',
      reason: 'queue mail has a limit on their age (keepSucceeded)',
    });
    expect(notKeptOf(history, {}, callOf())?.reason).toMatch(/--history-jobs.*queue web/);
  });

  it('is left out if no selected job can have been dropped', () => {
    expect(notKeptOf(history, { queue: 'quiet' }, callOf())).toBeUndefined();
    expect(notKeptOf(history, { sinceMs: 2_000 }, callOf())).toBeUndefined();
    expect(notKeptOf(history, { states: ['ready', 'running'] }, callOf())).toBeUndefined();
  });

  it('tells a scoped token only about its own queues', () => {
    expect(notKeptOf(history, {}, callOf('quiet'))).toBeUndefined();
    expect(notKeptOf(history, {}, callOf('quiet', 'mail'))).toMatchObject({ beforeMs: 1_000 });
  });

  it('is on the last page, and on every page that reaches back far enough', () => {
    const notKept = notKeptOf(history, {}, callOf());
    expect(ofPage(notKept, [{ submittedAtMs: 2_000 }], false)).toBeUndefined();
    expect(ofPage(notKept, [{ submittedAtMs: 2_000 }, { submittedAtMs: 1_999 }], false)).toBe(notKept);
    expect(ofPage(notKept, [], true)).toBe(notKept);
  });
});

describe('the error for an unknown job', () => {
  const deleted = mintJobId(0, 9, 0);
  const view = { appliedSlot: 10, deletions: { has: (jobId: string) => jobId === deleted } } as unknown as JobsView;
  const explain = (jobId: string) => {
    const status = { reason: 'JOB_UNKNOWN', message: 'unknown', metadata: { jobId } } as unknown as StatusDescription;
    return explainUnknownJob({ view, history }, status);
  };

  it('names the setting that drops jobs, and keeps its code', () => {
    const status = explain(mintJobId(0, 10, 0));
    expect(status).toMatchObject({ reason: 'JOB_UNKNOWN', metadata: { setting: 'historyJobs' } });
    expect(status.message).toMatch(/no longer kept.*--history-jobs/);
  });

  it('says that a job was deleted, while the cluster remembers that', () => {
    expect(explain(deleted).message).toBe(`There is no job ${deleted}: it was deleted.`);
  });

  it('blames no setting for an id that the cluster has not issued', () => {
    for (const jobId of [mintJobId(0, 11, 0), 'typo']) expect(explain(jobId).message).toBe('unknown');
  });
});
