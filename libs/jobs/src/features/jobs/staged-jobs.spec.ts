import type { SubmitJobs } from '../../model/commands/commands.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { aSpec, Driver, refused } from '../../testing/machine.spec-support.js';
import type { JobsOptions } from '../../model/records/options.js';
import type { CommandReply } from '../../model/commands/replies.js';
import { SpecsHasher } from '../../model/records/jobs/specs-hash.js';
import { restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { UNCLAIMED_SLICE_LIFETIME_MS } from '../../model/tables/jobs/staged-jobs.js';

const SIX = ['a', 'b', 'c', 'd', 'e', 'f'].map((name) => aSpec({ labels: { name } }));
const SLICE_JOBS = 2;

function aDriver(options: Partial<JobsOptions> = {}): Driver {
  const driver = new Driver(options);
  driver.raiseLevel();
  return driver;
}

/**
 * Prepares a large submission as a coordinator does: splits the job specs into batches, and stores all but the first
 * batch in the state machine. Returns the command that completes the submission, which carries the first batch.
 */
function stage(driver: Driver, specs: readonly JobSpec[], stagingId = 's', idempotencyKey = ''): SubmitJobs {
  for (let from = SLICE_JOBS; from < specs.length; from += SLICE_JOBS)
    driver.command({ type: 'stageJobs', stagingId, specs: specs.slice(from, from + SLICE_JOBS) });
  return submission(specs, stagingId, idempotencyKey);
}

function submission(specs: readonly JobSpec[], stagingId: string, idempotencyKey: string): SubmitJobs {
  const hasher = new SpecsHasher();
  for (const spec of specs) hasher.add(spec);
  const staged = { stagingId, jobCount: specs.length - SLICE_JOBS, ...hasher.finish() };
  return { type: 'submitJobs', specs: specs.slice(0, SLICE_JOBS), idempotencyKey, staged };
}

function idsOf(reply: CommandReply): readonly JobId[] {
  if (reply.type !== 'jobsSubmitted') throw new Error(JSON.stringify(reply));
  return reply.jobIds;
}

/**
 * Applies `advanceTime` commands until no more work is due, as the leader does. Returns the number of log entries
 * applied.
 */
function passTime(driver: Driver): number {
  let entries = 0;
  for (; (driver.machine.nextDueMs ?? Infinity) <= driver.nowMs; entries += 1) driver.command({ type: 'advanceTime' });
  return entries;
}

describe('a submission in slices', () => {
  it('makes no job before it is accepted, then one slice with each entry, under the ids that it was answered', () => {
    const driver = aDriver();
    const command = stage(driver, SIX);
    expect(passTime(driver)).toBe(0);
    expect(driver.machine.counts().ready).toBe(0);

    const acceptedAtMs = (driver.nowMs += 5);
    const ids = idsOf(driver.command({ ...command, source: { submitter: 'bob', file: 'jobs.yaml' } }));
    expect(ids.map((id) => driver.machine.isStillStaged(id))).toEqual([false, false, true, true, true, true]);
    driver.nowMs += 5;
    const later = driver.submitOne();
    expect(passTime(driver)).toBe(2);

    expect(ids.map((id) => driver.job(id).spec)).toEqual(SIX);
    expect(ids.some((id) => driver.machine.isStillStaged(id))).toBe(false);
    expect(driver.job(ids[5] as JobId)).toMatchObject({
      state: 'ready',
      submittedAtMs: acceptedAtMs,
      principal: 'alice',
      source: { submitter: 'bob', file: 'jobs.yaml' },
    });
    const [readyClass] = driver.machine.readyClasses();
    expect([...(readyClass?.jobs() ?? [])].map(({ jobId }) => jobId)).toEqual([...ids, later]);
    expect(driver.events.filter(({ type }) => type === 'jobSubmitted')).toHaveLength(7);
  });

  it('keeps its slices apart from those of another that is staged between them', () => {
    const driver = aDriver();
    const others = SIX.map((spec) => ({ ...spec, queue: 'other' }));
    for (const from of [2, 4]) {
      driver.command({ type: 'stageJobs', stagingId: 's', specs: SIX.slice(from, from + 2) });
      driver.command({ type: 'stageJobs', stagingId: 't', specs: others.slice(from, from + 2) });
    }
    const commands = [submission(others, 't', ''), submission(SIX, 's', '')];
    const ids = driver.apply(...commands.map((it) => driver.envelope(it))).replies.flatMap(idsOf);
    passTime(driver);
    expect(ids.map((id) => driver.job(id).spec)).toEqual([...others, ...SIX]);
  });

  it('is the same under its key as the jobs in one command, and needs no slices to be answered again', () => {
    const driver = aDriver();
    const jobIds = idsOf(driver.command({ type: 'submitJobs', specs: SIX, idempotencyKey: 'k' }));
    expect(driver.machine.knowsKey('k')).toBe(true);
    const replay = { type: 'jobsSubmitted', jobIds, replayed: true };
    expect(driver.command(submission(SIX, 'none', 'k'))).toEqual(replay);
    expect(driver.command(stage(driver, SIX, 's', 'k'))).toEqual(replay);
    expect(driver.command(stage(driver, [...SIX.slice(0, 5), aSpec()], 't', 'k'))).toEqual(
      refused({ code: 'idempotencyKeyReused', idempotencyKey: 'k' }),
    );
    expect(driver.machine.nextDueMs).toBeUndefined();
    expect(driver.machine.counts().ready).toBe(6);
  });

  it('makes none of its jobs when one slice has been dropped as unclaimed', () => {
    const driver = aDriver();
    driver.command({ type: 'stageJobs', stagingId: 's', specs: SIX.slice(2, 4) });
    driver.nowMs += UNCLAIMED_SLICE_LIFETIME_MS;
    driver.command({ type: 'stageJobs', stagingId: 's', specs: SIX.slice(4) });
    expect(passTime(driver)).toBe(1);
    expect(driver.command(submission(SIX, 's', ''))).toEqual(refused({ code: 'stagedJobsLost' }));
    expect(driver.machine.nextDueMs).toBeUndefined();
    expect(driver.machine.counts().ready).toBe(0);
  });

  it('is refused whole where there is no room, and keeps the room that it was given', () => {
    const driver = aDriver({ maxUnfinishedJobs: 6 });
    const first = stage(driver, SIX, 's');
    const second = stage(driver, SIX, 't');
    const full = (adding: number) => refused({ code: 'backlogFull', limit: 6, unfinished: 6, adding });
    idsOf(driver.command(first));
    expect(driver.command({ type: 'submitJobs', specs: [aSpec()], idempotencyKey: '' })).toEqual(full(1));
    expect(driver.command(second)).toEqual(full(6));
    passTime(driver);
    expect(driver.machine.counts().ready).toBe(6);
  });

  it('stages no more jobs than the bound, and none below its feature level', () => {
    const slice = { type: 'stageJobs', stagingId: 's', specs: SIX } as const;
    expect(aDriver({ maxStagedJobs: 5 }).command(slice)).toEqual(refused({ code: 'tooManyJobs', limit: 5 }));
    const older = new Driver();
    older.raiseLevel(8);
    expect(older.command(slice)).toEqual(refused({ code: 'featureLevelTooLow', needed: 9, level: 8 }));
  });

  it('continues identically from a checkpoint taken at any step', () => {
    const driver = aDriver();
    driver.command(stage(driver, SIX));
    passTime(driver);
    for (let slot = 1; slot <= driver.log.length; slot += 1) {
      const before = new Driver();
      for (const entry of driver.log.slice(0, slot)) before.apply(...entry);
      const restored = restoreJobsStateMachine({}, slot, before.machine.records(), before.machine.stateHash());
      expect(restored.nextDueMs).toBe(before.machine.nextDueMs);
      for (const entry of driver.log.slice(slot)) restored.apply(restored.appliedSlot + 1, entry);
      expect(restored.stateHash()).toBe(driver.machine.stateHash());
    }
  });

  it('from a backup: accepted slices count as jobs that may have started since, and unclaimed ones are dropped', () => {
    const driver = aDriver();
    stage(driver, SIX, 'unclaimed');
    const once = aSpec({ mode: 'atMostOnce', lostAfterMs: 60_000 });
    const ids = idsOf(driver.command(stage(driver, [...SIX.slice(0, 3), once])));
    driver.machine.beginNewGroup(1_000, driver.nowMs);
    expect(driver.machine.hold?.lostAfterMs).toBe(60_000);
    expect(driver.command({ type: 'release', decidedAtMs: driver.nowMs + 60_000 })).toMatchObject({ failedJobs: 1 });
    expect(ids.map((id) => driver.job(id).state)).toEqual(['ready', 'ready', 'ready', 'failed']);
    expect(driver.machine.nextDueMs).toBeUndefined();
  });
});
