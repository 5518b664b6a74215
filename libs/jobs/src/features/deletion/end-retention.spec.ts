import type { JobId } from '../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import { MIN_RETENTION_MS } from '../../model/records/queues/retention.js';
import { anEnd } from '../../testing/machine.spec-support.js';
import { WorkflowDriver } from '../workflows/workflows.spec-support.js';

const HOUR_MS = 3_600_000;

let driver: WorkflowDriver;

beforeEach(() => {
  driver = new WorkflowDriver({ maxJobsPerSlice: 2 });
});

function keepFailed(keepFailedMs: number | undefined): void {
  const settings = { ...NO_QUEUE_SETTINGS, ...(keepFailedMs !== undefined && { keepFailedMs }) };
  driver.command({ type: 'setQueue', queue: 'default', settings, ifRevision: undefined });
}

function deadLetter(queue = 'default'): JobId {
  const jobId = driver.submitOne({ queue });
  driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
  return jobId;
}

const retiredIds = () => driver.retired.map(({ jobId }) => jobId);

describe('a dead letter', () => {
  it("leaves the state when its own queue's retention ends", () => {
    keepFailed(HOUR_MS);
    const jobId = deadLetter();
    deadLetter('other');
    driver.pass(HOUR_MS - 1);
    expect(retiredIds()).toEqual([]);
    driver.pass(1);
    expect(retiredIds()).toEqual([jobId]);
  });

  it('stays for a moment even with a retention of 0, so that a waiting caller gets its result', () => {
    keepFailed(0);
    const jobId = deadLetter();
    driver.pass(MIN_RETENTION_MS - 1);
    expect(driver.machine.job(jobId)?.state).toBe('failed');
    driver.pass(1);
    expect(retiredIds()).toEqual([jobId]);
  });

  it('follows a setting that is newer than itself, one slice at a time', () => {
    const jobIds = [deadLetter(), deadLetter(), deadLetter()];
    driver.pass(2 * HOUR_MS);
    keepFailed(HOUR_MS);
    expect(driver.command({ type: 'advanceTime' })).toMatchObject({ moreDue: true });
    expect(driver.command({ type: 'advanceTime' })).toMatchObject({ moreDue: false });
    expect(retiredIds()).toEqual(jobIds);
  });

  it('stays if it is retried, or if the setting is removed', () => {
    keepFailed(HOUR_MS);
    driver.retry(deadLetter());
    driver.pass(HOUR_MS);
    deadLetter();
    keepFailed(undefined);
    driver.pass(HOUR_MS);
    expect(retiredIds()).toEqual([]);
  });
});
