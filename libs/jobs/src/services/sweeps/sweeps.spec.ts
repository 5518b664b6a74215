import type { Command } from '../../model/commands/commands.js';
import { LARGE_BACKLOG_LEVEL } from '../../model/records/feature-levels.js';
import type { CommandReply } from '../../model/commands/replies.js';
import { beginJobsRestore, restoreJobsStateMachine } from '../../state-machine/state-machine.js';
import { checkpointOf, recordsOf, viewOf } from '../../testing/checkpoint-replicas.spec-support.js';
import { aScheduleSpec, aSpec, aWorker, Driver } from '../../testing/machine.spec-support.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { JobStore } from '../../model/storage/job-store.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import type { OverlapPolicy } from '../../model/records/schedules/schedule.js';
import { anArray } from '../../features/workflows/workflows.spec-support.js';

const SLICE = 3;

/** Also applies each command to a replica that has just restarted, which must reach the same result. */
class RestartingDriver extends Driver {
  constructor(level = LARGE_BACKLOG_LEVEL) {
    super({ maxJobsPerSlice: SLICE });
    super.command({ type: 'setFeatureLevel', level });
    this.open(aWorker('w1'));
  }

  override command(body: Command): CommandReply {
    const { machine } = this;
    const records = recordsOf(checkpointOf(machine.records()));
    const restarted = restoreJobsStateMachine(this.options, machine.appliedSlot, records, machine.stateHash());
    const envelope = this.envelope(body);
    const applied = this.apply(envelope);
    expect(restarted.apply(applied.slot, [envelope])).toEqual(applied);
    restarted.checkInvariants();
    expect(viewOf(restarted)).toBe(viewOf(machine));
    expect(restarted.queues()).toEqual(machine.queues());
    return applied.replies[0] as CommandReply;
  }

  submitMany(count: number, changes: Partial<JobSpec> = {}): readonly JobId[] {
    return this.submit(...Array.from({ length: count }, () => aSpec(changes)));
  }

  /** Advances time as the leader does, and returns the number of commands that this took. */
  sweep(): number {
    let commands = 0;
    for (; (this.machine.nextDueMs ?? Infinity) <= this.nowMs; commands += 1) this.command({ type: 'advanceTime' });
    return commands;
  }

  offered(): JobId[] {
    return [...this.machine.readyClasses()].flatMap((readyClass) => [...readyClass.jobs()].map(({ jobId }) => jobId));
  }
}

function setQueue(changes: Partial<QueueSettings>, queue = 'default'): Command {
  return { type: 'setQueue', queue, settings: { ...NO_QUEUE_SETTINGS, ...changes }, ifRevision: undefined };
}

function countJobsRead(act: () => void): number {
  const peek = jest.spyOn(JobStore.prototype, 'peek');
  try {
    act();
    return new Set(peek.mock.calls.map(([handle]) => handle)).size;
  } finally {
    peek.mockRestore();
  }
}

describe('new settings of a queue', () => {
  it('apply at once to few ready jobs, however many others wait', () => {
    const driver = new RestartingDriver();
    driver.submitMany(10, { delayMs: 60_000 });
    driver.submitMany(10, { queue: 'other' });
    driver.submitMany(SLICE, { limitKey: 'a' });
    driver.command(setQueue({ maxRunningPerKey: 1 }));
    expect(driver.machine.queue('default')?.beyondKeyRoom).toBe(SLICE - 1);
    expect(driver.sweep()).toBe(0);
  });

  it('apply at once to all jobs below feature level 12', () => {
    const driver = new RestartingDriver(LARGE_BACKLOG_LEVEL - 1);
    const [first] = driver.submitMany(10, { limitKey: 'a' });
    driver.command(setQueue({ maxRunningPerKey: 1 }));
    expect(driver.offered()).toEqual([first]);
    expect(driver.sweep()).toBe(0);
  });

  it('read one slice of the jobs in each command', () => {
    const driver = new RestartingDriver();
    const { machine } = driver;
    driver.submitMany(3 * SLICE, { limitKey: 'a' });
    const commands: Command[] = [setQueue({ fair: true }), { type: 'advanceTime' }, { type: 'advanceTime' }];
    for (const command of commands) {
      expect(countJobsRead(() => machine.apply(machine.appliedSlot + 1, [driver.envelope(command)]))).toBe(SLICE);
    }
    expect(machine.queueRoom('default')).toBe(Infinity);
  });

  it('start no job before the running jobs of its key are counted', () => {
    const driver = new RestartingDriver();
    const first = driver.submitOne({ limitKey: 'a' });
    driver.submitMany(8, { limitKey: 'a' });
    const running = driver.assign(driver.submitOne({ limitKey: 'a' }), 'w1');
    driver.command(setQueue({ maxRunningPerKey: 1 }));
    expect(driver.machine.queue('default')?.jobsToReindex).toBe(7);
    const assignments = [driver.proposal(first, 'w1')];
    expect(driver.command({ type: 'assignJobs', assignments })).toMatchObject({ refusals: ['queueReindexing'] });
    expect(driver.command({ type: 'advanceTime' })).toMatchObject({ moreDue: true });
    expect(driver.sweep()).toBe(2);
    expect(driver.offered()).toEqual([]);
    driver.finish('w1', running);
    expect(driver.offered()).toEqual([first]);
  });

  it('follow the jobs and the settings that change meanwhile', () => {
    const driver = new RestartingDriver();
    const flood = driver.submitMany(10, { limitKey: 'a' });
    const delayed = driver.submitOne({ limitKey: 'b', delayMs: 1 });
    const running = driver.assign(driver.submitOne({ limitKey: 'b' }), 'w1');
    driver.command(setQueue({ maxRunningPerKey: 2 }));
    for (const at of [0, SLICE]) driver.command({ type: 'cancelJob', jobId: flood[at] as JobId, reason: '' });
    driver.command(setQueue({ fair: true, ratePerKey: { tokens: 1, perMs: 1_000, burst: 1 } }));
    driver.finish('w1', running);
    const late = driver.submitOne({ limitKey: 'c' });
    driver.nowMs += 1;
    driver.sweep();
    expect(driver.offered()).toEqual([flood[1], delayed, late]);
  });

  it('are removed in slices too, even if the queue runs empty meanwhile', () => {
    const driver = new RestartingDriver();
    driver.command(setQueue({ maxRunningPerKey: 1 }));
    const jobIds = driver.submitMany(5, { limitKey: 'a' });
    driver.command({ type: 'resetQueue', queue: 'default', ifRevision: undefined });
    expect(driver.machine.queueRoom('default')).toBe(0);
    for (const jobId of jobIds) driver.command({ type: 'cancelJob', jobId, reason: '' });
    expect(driver.sweep()).toBe(1);
    expect(driver.machine.queues()).toEqual([]);
  });

  it('do not wait for the sweep of a larger queue', () => {
    const driver = new RestartingDriver();
    driver.submitMany(20);
    driver.submitMany(5, { queue: 'small' });
    driver.command(setQueue({ fair: true }));
    driver.command(setQueue({ fair: true }, 'small'));
    driver.command({ type: 'advanceTime' });
    driver.command({ type: 'advanceTime' });
    expect(driver.machine.queues().map(({ jobsToReindex }) => jobsToReindex)).toEqual([14, undefined]);
  });
});

describe('a restore', () => {
  it('reads at most one slice of the jobs in each step, and none when it finishes', () => {
    const driver = new RestartingDriver();
    driver.command(setQueue({ fair: true, maxRunningPerKey: 1 }));
    driver.submitMany(20, { limitKey: 'a' });
    const restore = beginJobsRestore(driver.options, driver.machine.appliedSlot);
    restore.add(recordsOf(checkpointOf(driver.machine.records())));
    const reads = Array.from({ length: 20 }, () => countJobsRead(() => restore.step()));
    expect(Math.max(...reads)).toBe(SLICE);
    expect(restore.step()).toBe(false);
    expect(countJobsRead(() => restore.finish(driver.machine.stateHash()))).toBe(0);
  });
});

describe('a schedule with many jobs', () => {
  function triggerMany(driver: Driver, count: number): void {
    driver.command({ type: 'setSchedule', scheduleId: 's', spec: aScheduleSpec(), paused: false });
    const command = { type: 'triggerSchedule', scheduleId: 's', overlap: 'allowAll' } as const;
    driver.apply(...Array.from({ length: count }, () => driver.envelope(command)));
  }

  function trigger(driver: Driver, overlap: OverlapPolicy): JobId | undefined {
    const reply = driver.command({ type: 'triggerSchedule', scheduleId: 's', overlap });
    return reply.type === 'scheduleTriggered' ? reply.jobId : undefined;
  }

  it('replaces them in slices, and then starts only its newest run', () => {
    const driver = new RestartingDriver();
    triggerMany(driver, 10);
    trigger(driver, 'cancelOther');
    expect(driver.machine.counts()).toMatchObject({ cancelled: SLICE, waiting: 1 });
    trigger(driver, 'allowAll');
    const newest = trigger(driver, 'terminateOther');
    expect(driver.sweep()).toBe(3);
    expect(driver.offered()).toEqual([newest]);
  });

  it('gives a grace period to a job that only a later `cancelOther` replaces', () => {
    const driver = new RestartingDriver();
    driver.open(aWorker('w1'));
    triggerMany(driver, 10);
    trigger(driver, 'terminateOther');
    const later = trigger(driver, 'allowAll') as JobId;
    driver.assign(later, 'w1');
    trigger(driver, 'cancelOther');
    driver.sweep();
    expect(driver.job(later).cancelRequested).toBe(true);
    expect(driver.job(later).terminated).toBeFalsy();
  });

  it('lists the oldest thousand, and counts the others', () => {
    const driver = new Driver();
    driver.raiseLevel();
    triggerMany(driver, 1_002);
    const { active, moreActive } = driver.machine.scheduleJobs('s');
    expect([active.length, moreActive]).toEqual([1_000, 2]);
    expect(driver.machine.scheduleJobs('s', Infinity).active).toHaveLength(1_002);
  });
});

describe('the release of a restored cluster', () => {
  it('fails at-most-once jobs in slices, and holds the cluster until the last', () => {
    const driver = new RestartingDriver();
    driver.submitMany(4, { mode: 'atMostOnce' });
    const others = driver.submitMany(2);
    driver.submitMany(2, { mode: 'atMostOnce' });
    driver.machine.beginNewGroup(1_000, driver.nowMs);
    driver.nowMs += 60_000;
    const release = () => driver.command({ type: 'release', decidedAtMs: driver.nowMs });
    expect(release()).toMatchObject({ failedJobs: 3, more: true });
    expect(release()).toMatchObject({ failedJobs: 4, more: true });
    expect(driver.machine.hold).toBeDefined();
    expect(release()).toEqual({ type: 'released', failedJobs: 6, schedules: 0 });
    expect(driver.machine.hold).toBeUndefined();
    expect(driver.offered()).toEqual(others);
  });

  it('spares the tasks of an on-failure array that an earlier slice has created', () => {
    const driver = new RestartingDriver();
    driver.submitMany(1, { mode: 'atMostOnce', onFailure: aSpec({ ...anArray(2), mode: 'atMostOnce' }) });
    driver.submitMany(SLICE);
    driver.machine.beginNewGroup(1_000, driver.nowMs);
    driver.nowMs += 60_000;
    while (driver.machine.hold !== undefined) driver.command({ type: 'release', decidedAtMs: driver.nowMs });
    expect(driver.machine.counts()).toMatchObject({ failed: 1, ready: SLICE + 2 });
  });
});
