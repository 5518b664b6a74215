import type { JobFilter } from '../../model/records/jobs/job-filter.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { anEnd, aSpec, refused } from '../../testing/machine.spec-support.js';
import { WorkflowDriver } from '../workflows/workflows.spec-support.js';

const KEEP = { uniqueKey: 'k' } as const;
const DROP = { uniqueKey: 'k', onDuplicate: 'drop' } as const;

let driver: WorkflowDriver;
beforeEach(() => {
  driver = new WorkflowDriver();
});

const submit = (...specs: readonly Partial<JobSpec>[]) =>
  driver.command({ type: 'submitJobs', specs: specs.map((spec) => aSpec(spec)), idempotencyKey: '' });

describe('the duplicate policy drop', () => {
  it('adds no job while one waits or runs, and a new one afterwards', () => {
    const first = driver.submitOne(DROP);
    expect(driver.submitOne(DROP)).toBe(first);
    const attempt = driver.assign(first, 'w1');
    expect(submit(DROP)).toMatchObject({ jobIds: [first], duplicates: [0] });
    driver.finish('w1', attempt);
    expect(driver.submitOne(DROP)).not.toBe(first);
  });

  it('adds a job if the running one is being cancelled', () => {
    const first = driver.submitOne(DROP);
    driver.assign(first, 'w1');
    driver.command({ type: 'cancelJob', jobId: first, reason: '' });
    expect(driver.job(driver.submitOne(DROP))).toMatchObject({ state: 'waiting', waitReason: 'uniqueKey' });
  });

  it('is answered with the successor that another policy has added', () => {
    const first = driver.submitOne(DROP);
    driver.assign(first, 'w1');
    const [dropped, successor, merged] = driver.submit(aSpec(DROP), aSpec(KEEP), aSpec(DROP));
    expect([dropped, merged]).toEqual([first, successor]);
    expect(successor).not.toBe(first);
  });

  it('is refused below feature level 13', () => {
    driver = new WorkflowDriver({}, 12);
    expect(submit(DROP)).toEqual(refused({ code: 'featureLevelTooLow', needed: 13, level: 12 }));
  });
});

describe('a listing by unique key', () => {
  const find = (filter: Partial<JobFilter>, beforeJobId?: JobId, maxScanned = Infinity) =>
    driver.machine
      .findJobs({ states: [], queue: '', uniqueKey: 'k', ...filter }, beforeJobId, 10, maxScanned)
      .jobs.map(({ jobId }) => jobId);

  it('finds the dead letter, the running job and its successor in each queue, newest first', () => {
    const failed = driver.submitOne(KEEP);
    driver.finish('w1', driver.assign(failed, 'w1'), anEnd('failed'));
    const running = driver.submitOne(KEEP);
    driver.assign(running, 'w1');
    const successor = driver.submitOne(KEEP);
    const elsewhere = driver.submitOne({ ...KEEP, queue: 'other' });
    driver.submit(aSpec(), aSpec({ uniqueKey: 'K' }));
    expect(find({})).toEqual([elsewhere, successor, running, failed]);
    expect(find({ queue: 'default' }, successor)).toEqual([running, failed]);
    expect(find({ states: ['waiting'] })).toEqual([successor]);
  });

  it('reads none of the newer jobs with other keys', () => {
    const jobId = driver.submitOne(KEEP);
    driver.submit(...Array.from({ length: 100 }, (_, index) => aSpec({ uniqueKey: `other-${index}` })));
    expect(find({}, undefined, 1)).toEqual([jobId]);
  });
});
