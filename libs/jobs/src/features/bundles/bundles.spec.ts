import type { Command } from '../../model/commands/commands.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { anEnd, aScheduleSpec, aSpec, aWorker, Driver } from '../../testing/machine.spec-support.js';
import type { ExecTask, JobId, JobSpec } from '../../model/records/jobs/job.js';
import { DEAD_LETTER_FILES_LEVEL } from '../../model/records/feature-levels.js';
import { UNCLAIMED_SLICE_LIFETIME_MS } from '../../model/tables/jobs/staged-jobs.js';
import { MAX_UPLOADERS, MIN_CHARGED_BYTES, UPLOAD_LIFETIME_MS } from '../../model/records/values/bundle.js';
import { aWorkflowWorker } from '../workflows/workflows.spec-support.js';

const RETENTION_MS = 10_000;
/** The two chunks of every archive in these tests, of three and two bytes. */
const CHUNKS = ['YWJj', 'ZGU='] as const;

function begun(): Driver {
  const driver = new Driver();
  driver.raiseLevel();
  return driver;
}

function chunk(sha256: string, index: 0 | 1, archiveId = `archive of ${sha256}`): Command {
  const upload = { archiveId, sha256, sizeBytes: 5, budgetBytes: 2 * MIN_CHARGED_BYTES };
  return { type: 'stageBundle', offset: 3 * index, data: CHUNKS[index], ...upload };
}

function commit(sha256: string, archiveId = `archive of ${sha256}`): Command {
  return { type: 'commitBundle', archiveId, sha256, retentionMs: RETENTION_MS };
}

function as(driver: Driver, tokenId: string, command: Command) {
  return driver.apply(driver.envelope(command, { caller: { address: '', tokenId, trusted: false } })).replies[0];
}

function upload(driver: Driver, sha256: string, tokenId = ''): void {
  for (const command of [chunk(sha256, 0), chunk(sha256, 1), commit(sha256)]) as(driver, tokenId, command);
}

function withFiles(sha256: string, changes: Partial<JobSpec> = {}): JobSpec {
  return aSpec({ task: { ...(aSpec().task as ExecTask), files: [{ sha256, paths: ['a.py'] }] }, ...changes });
}

function workflowOf(job: JobSpec): JobSpec {
  return aSpec({ task: { kind: 'workflow', steps: [{ name: 'a', job: job, needs: {} }] } });
}

const submission = (spec: JobSpec): Command => ({ type: 'submitJobs', specs: [spec], idempotencyKey: '' });

function setSchedule(job: JobSpec, scheduleId = 's'): Command {
  return { type: 'setSchedule', scheduleId, spec: aScheduleSpec({ job }), paused: false };
}

function pass(driver: Driver, elapsedMs: number): void {
  driver.nowMs += elapsedMs;
  driver.command({ type: 'advanceTime' });
}

const cancel = (driver: Driver, jobId: JobId) => driver.command({ type: 'cancelJob', jobId, reason: '' });
const refusedAs = (code: string) => ({ type: 'refused', refusal: { code } });

function restored({ machine, options }: Driver) {
  return restoreJobsStateMachine(options, machine.appliedSlot, [...machine.records()].reverse(), machine.stateHash());
}

/** The places in which a spec can name the bundle `x`. */
const SPECS: readonly (readonly [string, JobSpec])[] = [
  ['a command', withFiles('x')],
  ['an array', withFiles('x', { array: { size: 3, maxRunning: 1, maxFailed: 0 } })],
  ['a step', workflowOf(withFiles('x'))],
  ['an onFailure job', aSpec({ onFailure: withFiles('x') })],
];

describe('an upload', () => {
  it('needs feature level 10, as does every job that names a bundle', () => {
    const driver = new Driver();
    driver.raiseLevel(9);
    const specs = SPECS.map(([, spec]) => spec);
    for (const command of [chunk('x', 0), commit('x'), ...specs.map(submission), setSchedule(withFiles('x'))]) {
      expect(driver.command(command)).toMatchObject({ refusal: { code: 'featureLevelTooLow', needed: 10 } });
    }
  });

  it('is invisible until all chunks are there and it is committed', () => {
    const driver = begun();
    expect(driver.command(chunk('x', 1))).toMatchObject(refusedAs('bundleUploadLost'));
    driver.command(chunk('x', 0));
    expect(driver.command(commit('x'))).toMatchObject(refusedAs('bundleUploadLost'));
    driver.command(chunk('x', 1));
    expect(driver.command(submission(withFiles('x')))).toMatchObject(refusedAs('bundleNotUploaded'));
    expect(driver.machine.bundles.chunks('x')).toBeUndefined();
    expect(driver.command(commit('x'))).toEqual({ type: 'bundleCommitted', keptUntilMs: driver.nowMs + RETENTION_MS });
    expect(driver.machine.bundles.chunks('x')).toEqual(CHUNKS);
  });

  it('resumes when it is repeated, even if the budget is full', () => {
    const driver = begun();
    upload(driver, 'y');
    driver.command(chunk('x', 0));
    expect(driver.command(chunk('z', 0))).toMatchObject(refusedAs('bundleBudgetExceeded'));
    expect(driver.command(chunk('x', 0))).toEqual({ type: 'bundleStaged', receivedBytes: 3 });
    upload(driver, 'x');
    expect(driver.machine.bundles.chunks('x')).toEqual(CHUNKS);
  });

  it('is dropped when it is abandoned', () => {
    const driver = begun();
    driver.command(chunk('x', 0));
    expect(driver.machine.nextDueMs).toBe(driver.nowMs + UPLOAD_LIFETIME_MS);
    pass(driver, UPLOAD_LIFETIME_MS);
    expect(driver.machine.bundles.usage()).toEqual({ count: 0, usedBytes: 0 });
    expect(driver.machine.nextDueMs).toBeUndefined();
    expect(driver.command(chunk('x', 1))).toMatchObject(refusedAs('bundleUploadLost'));
  });

  it('leaves one copy if another archive with the same content is committed first', () => {
    const driver = begun();
    driver.command(chunk('x', 0, 'other'));
    upload(driver, 'x');
    expect(driver.command(chunk('x', 1, 'other'))).toEqual({ type: 'bundleStaged', receivedBytes: 5 });
    expect(driver.command(commit('x', 'other'))).toMatchObject({ type: 'bundleCommitted' });
    expect(driver.machine.bundles.usage()).toEqual({ count: 1, usedBytes: MIN_CHARGED_BYTES });
  });

  it('into a restored cluster outlives its release, however old the backup is', () => {
    const driver = begun();
    driver.nowMs += 10 * RETENTION_MS;
    driver.machine.beginNewGroup(1_000, driver.nowMs);
    upload(driver, 'x');
    driver.command({ type: 'release', decidedAtMs: driver.nowMs });
    pass(driver, 1);
    expect(driver.machine.bundles.has('x')).toBe(true);
  });
});

describe('a bundle', () => {
  it('is kept for its retention after the latest upload', () => {
    const driver = begun();
    upload(driver, 'x');
    pass(driver, RETENTION_MS - 1);
    driver.command(commit('x'));
    pass(driver, RETENTION_MS - 1);
    expect(driver.machine.bundles.has('x')).toBe(true);
    pass(driver, 1);
    expect(driver.machine.bundles.usage()).toEqual({ count: 0, usedBytes: 0 });
  });

  it.each(SPECS)('of %s is kept while the job is unfinished, and for its retention afterwards', (_, spec) => {
    const driver = begun();
    upload(driver, 'x');
    const [jobId = ''] = driver.submit(spec);
    pass(driver, 5 * RETENTION_MS);
    expect(restored(driver).nextDueMs).toBeUndefined();
    cancel(driver, jobId);
    expect(restored(driver).nextDueMs).toBe(driver.nowMs + RETENTION_MS);
    pass(driver, RETENTION_MS - 1);
    expect(driver.retry(jobId)).toMatchObject({ type: 'jobChanged' });
    pass(driver, 5 * RETENTION_MS);
    cancel(driver, jobId);
    pass(driver, RETENTION_MS);
    expect(driver.retry(jobId)).toMatchObject({ refusal: { code: 'bundleExpired', sha256: 'x', paths: ['a.py'] } });
    upload(driver, 'x');
    expect(driver.retry(jobId)).toMatchObject({ type: 'jobChanged' });
  });

  it('is kept for the onFailure job of a job that has failed', () => {
    const driver = begun();
    upload(driver, 'x');
    driver.open(aWorker('w1'));
    const jobId = driver.submitOne({ onFailure: withFiles('x') });
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
    pass(driver, 5 * RETENTION_MS);
    expect(driver.machine.bundles.has('x')).toBe(true);
  });

  it('is kept while a schedule or one of its runs uses it', () => {
    const driver = begun();
    upload(driver, 'x');
    upload(driver, 'y');
    driver.command(setSchedule(withFiles('x')));
    const triggered = driver.command({ type: 'triggerSchedule', scheduleId: 's' });
    const spec = aScheduleSpec({ job: withFiles('y'), keepRuns: 0 });
    driver.command({ type: 'setSchedule', scheduleId: 's', spec, paused: false });
    pass(driver, 5 * RETENTION_MS);
    expect(restored(driver).nextDueMs).toBeUndefined();
    cancel(driver, (triggered as { readonly jobId: JobId }).jobId);
    pass(driver, RETENTION_MS);
    expect(['x', 'y'].map((id) => driver.machine.bundles.has(id))).toEqual([false, true]);
    driver.command({ type: 'deleteSchedule', scheduleId: 's' });
    pass(driver, RETENTION_MS);
    expect(driver.machine.bundles.has('y')).toBe(false);
  });

  it('is kept while a large submission is staged', () => {
    const driver = begun();
    upload(driver, 'x');
    driver.command({ type: 'stageJobs', stagingId: 'large', specs: [withFiles('x')] });
    pass(driver, RETENTION_MS);
    expect(driver.machine.bundles.has('x')).toBe(true);
    restored(driver).checkInvariants();
    pass(driver, UNCLAIMED_SLICE_LIFETIME_MS);
    pass(driver, RETENTION_MS);
    expect(driver.machine.bundles.has('x')).toBe(false);
  });

  it('that has expired below level 19 keeps a dead letter from being retried, redriven or copied', () => {
    const driver = new Driver();
    driver.raiseLevel(DEAD_LETTER_FILES_LEVEL - 1);
    upload(driver, 'x');
    driver.open(aWorker('w1'));
    const jobIds = driver.submit(withFiles('x'), aSpec());
    for (const jobId of jobIds) driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('failed'));
    pass(driver, RETENTION_MS);
    expect(driver.retry(jobIds[0] as JobId)).toMatchObject(refusedAs('bundleExpired'));
    expect(driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 })).toMatchObject({
      redriven: 1,
      filesExpired: 1,
    });
    expect(
      driver.command({ type: 'submitJobs', specs: [withFiles('x')], idempotencyKey: '', isCopy: true }),
    ).toMatchObject(refusedAs('bundleExpired'));
  });

  it('is in a checkpoint, as is an incomplete upload, and a checkpoint that lacks a chunk is refused', () => {
    const driver = begun();
    upload(driver, 'x');
    driver.command(chunk('y', 0));
    const copy = restored(driver);
    copy.checkInvariants();
    expect(copy.bundles.chunks('x')).toEqual(CHUNKS);
    expect(copy.bundles.usage()).toEqual({ count: 1, usedBytes: 2 * MIN_CHARGED_BYTES });
    const records = [...driver.machine.records()].filter(({ value }) => !JSON.stringify(value).includes(CHUNKS[1]));
    expect(() => restoreJobsStateMachine({}, copy.appliedSlot, records)).toThrow(
      expect.objectContaining({ code: 'imageDamaged' }) as Error,
    );
  });
});

describe('the files of a dead letter', () => {
  const DAY_MS = 24 * 3_600_000;

  function withWorker(options = {}, level?: number): Driver {
    const driver = new Driver(options);
    driver.raiseLevel(level);
    driver.open(aWorkflowWorker('w1'));
    return driver;
  }

  /** Fails every job that becomes ready, and so their workflows and arrays too. */
  function failAll(driver: Driver): void {
    for (;;) {
      const readyClasses = [...driver.machine.readyClasses()];
      const ready = readyClasses.flatMap((readyClass) => [...readyClass.jobs()]).at(0);
      if (ready === undefined) return;
      driver.finish('w1', driver.assign(ready.jobId, 'w1'), anEnd('failed'));
    }
  }

  function deadLetter(driver: Driver, sha256: string, spec = withFiles(sha256)): JobId {
    upload(driver, sha256);
    const [jobId = ''] = driver.submit(spec);
    failAll(driver);
    expect(driver.job(jobId).state).toBe('failed');
    return jobId;
  }

  const stored = (driver: Driver, ...hashes: string[]) => hashes.filter((it) => driver.machine.bundles.has(it));

  it.each([
    ['a command', withFiles('x')],
    ['a workflow', workflowOf(withFiles('x'))],
    ['a nested workflow', workflowOf(workflowOf(withFiles('x')))],
    ['an array', withFiles('x', { array: { size: 2, maxRunning: 1, maxFailed: 0 } })],
  ])('outlast their retention if it is %s, also after a restart', (_, spec) => {
    const driver = withWorker();
    const jobId = deadLetter(driver, 'x', spec);
    pass(driver, 29 * DAY_MS);
    expect(restored(driver).nextDueMs).toBe(driver.machine.nextDueMs);
    expect(driver.machine.nextDueMs).toBeUndefined();
    expect(driver.retry(jobId)).toMatchObject({ type: 'jobChanged' });
    failAll(driver);
    pass(driver, 29 * DAY_MS);
    expect(driver.command({ type: 'redriveQueue', queue: 'default', limit: 10 })).toMatchObject({ redriven: 1 });
  });

  it('stay if it is a run of a schedule that has been deleted', () => {
    const driver = withWorker();
    upload(driver, 'x');
    driver.command(setSchedule(withFiles('x')));
    driver.command({ type: 'triggerSchedule', scheduleId: 's' });
    failAll(driver);
    driver.command({ type: 'deleteSchedule', scheduleId: 's' });
    pass(driver, 29 * DAY_MS);
    expect(stored(driver, 'x')).toEqual(['x']);
  });

  it('stay if it failed below level 19, and the level rises within their retention', () => {
    const driver = withWorker({}, DEAD_LETTER_FILES_LEVEL - 1);
    deadLetter(driver, 'x');
    driver.raiseLevel();
    pass(driver, 29 * DAY_MS);
    expect(stored(driver, 'x')).toEqual(['x']);
  });

  it('stay for 30 days after its end if it has moved to the history', () => {
    const driver = withWorker({ maxDeadLetters: 0 });
    upload(driver, 'x');
    driver.submit(withFiles('x'));
    failAll(driver);
    pass(driver, 30 * DAY_MS - 1);
    expect(restored(driver).nextDueMs).toBe(driver.nowMs + 1);
    pass(driver, 1);
    expect(stored(driver, 'x')).toEqual([]);
  });

  it('go once the last dead letter that needs them is deleted', () => {
    const driver = withWorker();
    const jobIds = [deadLetter(driver, 'x'), deadLetter(driver, 'x')];
    for (const jobId of jobIds) {
      pass(driver, DAY_MS);
      expect(stored(driver, 'x')).toEqual(['x']);
      const deletion = {
        jobId,
        revision: driver.job(jobId).revision,
        queues: ['default'],
        childCount: 0,
        ancestorIds: [],
        related: [],
      };
      expect(driver.command({ type: 'deleteJob', ...deletion })).toMatchObject({ type: 'jobDeleted' });
    }
    pass(driver, 1);
    expect(stored(driver, 'x')).toEqual([]);
  });

  it('make room for an upload, the oldest first, and its retry is then refused', () => {
    const driver = withWorker();
    const jobId = deadLetter(driver, 'old');
    pass(driver, DAY_MS);
    deadLetter(driver, 'young');
    pass(driver, DAY_MS);
    upload(driver, 'new');
    expect(stored(driver, 'old', 'young', 'new')).toEqual(['young', 'new']);
    expect(driver.retry(jobId)).toMatchObject(refusedAs('bundleExpired'));
  });

  it("make room only after the younger files of a schedule's kept run that has succeeded", () => {
    const driver = withWorker();
    deadLetter(driver, 'failed');
    pass(driver, DAY_MS);
    upload(driver, 'kept');
    driver.command(setSchedule(withFiles('kept')));
    const { jobId } = driver.command({ type: 'triggerSchedule', scheduleId: 's' }) as { readonly jobId: JobId };
    driver.finish('w1', driver.assign(jobId, 'w1'), anEnd('succeeded'));
    driver.command(setSchedule(aSpec()));
    pass(driver, DAY_MS);
    expect(stored(driver, 'failed', 'kept')).toEqual(['failed', 'kept']);
    upload(driver, 'new');
    expect(stored(driver, 'failed', 'kept', 'new')).toEqual(['failed', 'new']);
  });
});

describe('knowing the hash of a bundle', () => {
  it.each(SPECS)('doesn’t let another token name it in %s, until that token has uploaded it', (_, spec) => {
    const driver = begun();
    const commands: readonly Command[] = [
      submission(spec),
      setSchedule(spec),
      { type: 'stageJobs', stagingId: 'large', specs: [spec] },
    ];
    const whileUnknown = commands.map((command) => as(driver, 'bob', command));
    upload(driver, 'x', 'ann');
    expect(commands.map((command) => as(driver, 'bob', command))).toEqual(whileUnknown);
    for (const reply of whileUnknown) expect(reply).toMatchObject(refusedAs('bundleNotUploaded'));
    as(driver, 'bob', commit('x'));
    for (const command of commands) expect(as(driver, 'bob', command)?.type).not.toBe('refused');
  });

  it('is enough to keep it in a schedule that has it, but not to put it into another', () => {
    const driver = begun();
    upload(driver, 'x', 'ann');
    as(driver, 'ann', setSchedule(withFiles('x')));
    expect(as(driver, 'bob', setSchedule(withFiles('x', { priority: 1 })))).toMatchObject({ change: 'updated' });
    expect(as(driver, 'bob', { type: 'triggerSchedule', scheduleId: 's' })).toMatchObject({ outcome: 'fired' });
    expect(as(driver, 'bob', setSchedule(withFiles('x'), 'own'))).toMatchObject(refusedAs('bundleNotUploaded'));
  });

  it('is enough to keep it in a corrected workflow, but not to add it', () => {
    const driver = begun();
    upload(driver, 'x');
    upload(driver, 'y');
    const [jobId = ''] = driver.submit(workflowOf(withFiles('x')));
    cancel(driver, jobId);
    const correct = (job: JobSpec) =>
      as(driver, 'bob', {
        type: 'retryJob',
        jobId,
        ifRevision: undefined,
        ended: driver.job(jobId),
        corrected: workflowOf(job),
      });
    expect(correct(withFiles('y'))).toMatchObject(refusedAs('bundleNotUploaded'));
    expect(correct(withFiles('x', { priority: 1 }))).toMatchObject({ type: 'jobChanged' });
    cancel(driver, jobId);
    pass(driver, RETENTION_MS);
    expect(correct(withFiles('x'))).toMatchObject(refusedAs('bundleExpired'));
    upload(driver, 'y', 'bob');
    expect(correct(withFiles('y'))).toMatchObject({ type: 'jobChanged' });
  });

  it('is not enough for a token that many later uploaders have displaced', () => {
    const driver = begun();
    upload(driver, 'x', 'first');
    for (let index = 0; index < MAX_UPLOADERS; index += 1) as(driver, `token ${index}`, commit('x'));
    expect(as(driver, 'first', submission(withFiles('x')))).toMatchObject(refusedAs('bundleNotUploaded'));
    expect(as(driver, 'token 0', submission(withFiles('x')))).toMatchObject({ type: 'jobsSubmitted' });
  });
});

describe('a replaced unique job', () => {
  it('keeps its new bundle, and lets go of its old one', () => {
    const driver = begun();
    for (const sha256 of ['old', 'new']) {
      upload(driver, sha256);
      driver.submit(withFiles(sha256, { uniqueKey: 'k', onDuplicate: 'replace' }));
    }
    pass(driver, 2 * RETENTION_MS);
    expect(driver.command(submission(withFiles('old'))).type).toBe('refused');
    expect(driver.command(submission(withFiles('new'))).type).toBe('jobsSubmitted');
  });
});
