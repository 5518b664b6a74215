import type { AttemptRef, CloseWorker } from '../../model/commands/commands.js';
import type { JobSpec } from '../../model/records/jobs/job.js';
import type { JobsOptions } from '../../model/records/options.js';
import { aSpec, aWorker, refused } from '../../testing/machine.spec-support.js';
import { aWorkflowWorker, WorkflowDriver } from '../workflows/workflows.spec-support.js';

const ATTEMPTS = 10;
const BUSY = aWorker('busy', { capacity: 100 });

/** A cluster whose worker `busy` has more attempts than one log entry may lose. */
class BusyCluster extends WorkflowDriver {
  readonly attempts: readonly AttemptRef[];

  constructor(spec: Partial<JobSpec> = {}, options: Partial<JobsOptions> = {}, level?: number) {
    super({ maxJobsPerSlice: 3, ...options }, level);
    this.open(BUSY);
    const jobIds = this.submit(...Array.from({ length: ATTEMPTS }, () => aSpec(spec)));
    this.command({ type: 'assignJobs', assignments: jobIds.map((jobId) => this.proposal(jobId, 'busy')) });
    this.attempts = jobIds.map((jobId) => this.attemptOf(jobId));
  }

  get lostCount(): number {
    return this.attempts.filter(({ jobId }) => this.job(jobId).attempts[0]?.state === 'lost').length;
  }

  close(cause: CloseWorker['cause'], workerId = 'busy', incarnation = 1): void {
    this.command({ type: 'closeWorker', workerId, incarnation, cause });
  }

  /** Advances the time until no sweep is left, and returns how many attempts were lost after each entry. */
  sweep(): number[] {
    const counts: number[] = [];
    while (this.machine.nextDueMs === this.machine.timeMs) {
      this.command({ type: 'advanceTime' });
      counts.push(this.lostCount);
    }
    return counts;
  }
}

describe('a worker that goes offline with many attempts', () => {
  it('is offline at once, and loses its attempts in slices', () => {
    const cluster = new BusyCluster();
    cluster.close('lost');
    expect(cluster.machine.worker('busy')).toMatchObject({ state: 'lost', movedJobs: 3 });
    expect(cluster.sweep()).toEqual([6, 9, 10]);
    expect(cluster.machine.worker('busy')).toMatchObject({ activeAttempts: 0, movedJobs: ATTEMPTS });
  });

  it('loses them all at once below feature level 14', () => {
    const cluster = new BusyCluster({}, {}, 13);
    cluster.close('lost');
    expect(cluster.lostCount).toBe(ATTEMPTS);
  });

  it('keeps each job from other workers until its attempt is lost', () => {
    const cluster = new BusyCluster();
    cluster.close('lost');
    const assignments = [cluster.proposal(cluster.attempts.at(-1)?.jobId ?? '', 'w1')];
    expect(cluster.command({ type: 'assignJobs', assignments })).toMatchObject({ refusals: ['jobChanged'] });
  });

  it('comes back only when all are lost, and each of its tries loses a slice', () => {
    const cluster = new BusyCluster();
    cluster.close('lost');
    const closing = refused({ code: 'workerClosing', workerId: 'busy' });
    const replies = Array.from({ length: 3 }, () => cluster.open(BUSY, cluster.attempts));
    expect(replies).toEqual([closing, closing, { type: 'agentSessionOpened' }]);
    expect(cluster.lostCount).toBe(ATTEMPTS);
  });

  it.each([
    ['left', 'ready'],
    ['lost', 'failed'],
  ] as const)('has the same cause in every slice: if it has %s, an unstarted atMostOnce job is %s', (cause, state) => {
    const cluster = new BusyCluster({ mode: 'atMostOnce' });
    cluster.close(cause);
    cluster.sweep();
    expect(cluster.machine.counts()[state]).toBe(ATTEMPTS);
  });

  it('is not forgotten before its attempts are lost', () => {
    const cluster = new BusyCluster({}, { maxOfflineWorkers: 0 });
    cluster.close('lost');
    expect(cluster.machine.worker('busy')).toBeDefined();
    cluster.sweep();
    expect(cluster.machine.worker('busy')).toBeUndefined();
  });
});

describe('a worker that restarts without most of its attempts', () => {
  const RESTARTED = { ...BUSY, incarnation: 2 };

  it('is online at once with those that it holds, and is never offered the others', () => {
    const cluster = new BusyCluster();
    const held = cluster.attempts.slice(-2);
    expect(cluster.open(RESTARTED, held)).toEqual({ type: 'agentSessionOpened' });
    expect(cluster.machine.activeAttempts('busy')).toMatchObject(held);
    expect(cluster.sweep()).toEqual([6, 8]);
    expect(cluster.machine.activeAttempts('busy')).toMatchObject(held);
  });

  it('does not get an abandoned attempt back by naming it after a second restart', () => {
    const cluster = new BusyCluster();
    cluster.open(RESTARTED);
    cluster.open({ ...BUSY, incarnation: 3 }, cluster.attempts);
    cluster.sweep();
    expect(cluster.lostCount).toBe(ATTEMPTS);
  });

  it('and then leaves cleanly does not make its earlier atMostOnce jobs run again', () => {
    const cluster = new BusyCluster({ mode: 'atMostOnce' });
    cluster.open(RESTARTED);
    cluster.close('left', 'busy', 2);
    cluster.sweep();
    expect(cluster.machine.counts().failed).toBe(ATTEMPTS);
  });
});

it('the tasks of many broadcasts fail in slices when their worker leaves', () => {
  const cluster = new BusyCluster();
  cluster.open(aWorkflowWorker('w1'));
  const broadcasts = Array.from({ length: 8 }, () =>
    cluster.submitOne({ broadcast: true, workerLabels: aWorkflowWorker('w1').labels }),
  );
  const failedCount = () => broadcasts.filter((jobId) => cluster.job(jobId).state === 'failed').length;
  cluster.close('left', 'w1');
  expect(failedCount()).toBe(3);
  while (cluster.machine.nextDueMs !== undefined) cluster.pass(1);
  expect(failedCount()).toBe(8);
});

it('a command that names many silent attempts loses one slice of them', () => {
  const cluster = new BusyCluster();
  const reply = cluster.command({ type: 'loseAttempts', attempts: cluster.attempts, reason: 'silent' });
  expect(reply).toEqual({ type: 'attemptsLost', lost: 3 });
});

it('the eviction of a draining worker takes one command for each slice of its attempts', () => {
  const cluster = new BusyCluster();
  cluster.schedule('busy', 'draining', cluster.nowMs);
  const replies = Array.from({ length: 4 }, () => cluster.evict('busy'));
  expect(replies).toMatchObject([3, 3, 3, 1].map((evicting) => ({ evicting })));
});
