import type { Command } from '../../model/commands/commands.js';
import type { JobId, JobSpec } from '../../model/records/jobs/job.js';
import { NO_QUEUE_SETTINGS } from '../../model/records/queues/queue.js';
import type { QueueSettings } from '../../model/records/queues/queue.js';
import { CHILD_JOBS_LABEL } from '../../model/records/workflows/workflow.js';
import { CheckpointedReplica } from '../../testing/checkpoint-replicas.spec-support.js';
import { anEnd, aSpec, aWorker, Driver, refused, reported } from '../../testing/machine.spec-support.js';
import { featureLabels } from '../../services/placement/worker-features.js';

const GIVEN_BACK = anEnd('lost', { errorType: 'notStarted' });
const TASK = { kind: 'handler', handler: 'mail', payload: '' } as const;
const FOR_OTHER_WORKERS = { task: { ...TASK, handler: 'other' }, queue: 'other' };
const PAUSE = { type: 'pauseQueue', queue: 'default', paused: true, reason: '' } as const;

/** A cluster whose only worker has a capacity of 1 and is full. */
class FullWorker extends Driver {
  constructor({ level = 17, features = ['recalls'], ownLabels = {} } = {}) {
    super();
    this.raiseLevel(level);
    const labels = { ...featureLabels([...features, 'journals', 'journalsV2']), [CHILD_JOBS_LABEL]: '', ...ownLabels };
    this.open(aWorker('w1', { capacity: 1, labels, runsExec: false, handlers: ['mail'] }));
    this.assign(this.add(), 'w1');
  }

  add(changes: Partial<JobSpec> = {}): JobId {
    return this.submitOne({ task: TASK, ...changes });
  }

  tryPrefetch(jobId: JobId): boolean {
    this.command({ type: 'assignJobs', assignments: [this.proposal(jobId, 'w1', { prefetch: true })] });
    return this.job(jobId).state === 'assigned';
  }

  prefetched(changes: Partial<JobSpec> = {}): JobId {
    const jobId = this.add(changes);
    expect(this.tryPrefetch(jobId)).toBe(true);
    return jobId;
  }

  giveBack(jobId: JobId): void {
    this.report('w1', this.attemptOf(jobId), { end: GIVEN_BACK });
  }

  recalls(command: Command): boolean {
    return this.apply(this.envelope(command)).recalls !== undefined;
  }
}

function submission(changes: Partial<JobSpec>): Command {
  return { type: 'submitJobs', specs: [aSpec({ task: TASK, ...changes })], idempotencyKey: '' };
}

function setting(changes: Partial<QueueSettings>, queue = 'default'): Command {
  return { type: 'setQueue', queue, settings: { ...NO_QUEUE_SETTINGS, ...changes }, ifRevision: undefined };
}

function priorityChange(jobId: JobId): Command {
  return { type: 'changeJob', jobId, ifRevision: undefined, priority: -1, queue: undefined };
}

describe('a worker that answers recalls', () => {
  it.each([
    [['recalls'], 17, 4],
    [['recalls'], 16, 0],
    [['recalls', 'prefetch'], 17, 64],
    [['recalls', 'prefetch'], 16, 64],
  ])('with the features %j at level %d prefetches %d jobs for its slot', (features, level, count) => {
    const cluster = new FullWorker({ level, features });
    const outcomes = Array.from({ length: 66 }, () => cluster.tryPrefetch(cluster.add()));
    expect(outcomes.filter(Boolean)).toHaveLength(count);
  });

  it.each<[Partial<JobSpec>, boolean]>([
    [{ uniqueKey: 'k', onDuplicate: 'drop' }, true],
    [{ uniqueKey: 'k', uniqueForMs: 1_000 }, true],
    [{ uniqueKey: 'k' }, false],
    [{ uniqueKey: 'k', onDuplicate: 'replace' }, false],
    [{ mode: 'atMostOnce' }, false],
    [{ maxLostAttempts: 1 }, false],
  ])('prefetches a job with %j: %s', (changes, isPrefetched) => {
    const cluster = new FullWorker();
    expect(cluster.tryPrefetch(cluster.add(changes))).toBe(isPrefetched);
  });

  it.each([0, 1, -1])('prefetches no job while an older one with the priority %d is ready', (priority) => {
    const cluster = new FullWorker();
    cluster.add({ priority });
    expect(cluster.tryPrefetch(cluster.add())).toBe(false);
  });

  it('marks the events of a prefetched attempt, and of no other', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched();
    cluster.giveBack(jobId);
    cluster.tryPrefetch(jobId);
    cluster.report('w1', cluster.attemptOf(jobId), { startedAtMs: 1 });
    const marked = cluster.events.filter(({ prefetched }) => prefetched).map(({ type }) => type);
    expect(marked).toEqual(['attemptAssigned', 'jobReady', 'attemptAssigned', 'attemptStarted']);
  });

  it('prefetches no job while it runs a more urgent one, whose end may make the next urgent job ready', () => {
    const cluster = new FullWorker();
    const urgent = cluster.prefetched({ priority: 5 });
    cluster.report('w1', cluster.attemptOf(urgent), { startedAtMs: 1 });
    const jobId = cluster.add();
    expect(cluster.tryPrefetch(jobId)).toBe(false);

    cluster.report('w1', cluster.attemptOf(urgent), { end: anEnd('succeeded') });
    expect(cluster.tryPrefetch(jobId)).toBe(true);
  });

  it('ignores the jobs of paused queues, and those that it could not run', () => {
    const cluster = new FullWorker();
    cluster.command({ ...PAUSE, queue: 'paused' });
    cluster.add({ queue: 'paused', priority: 5 });
    cluster.command(setting({ weight: 3 }, 'other'));
    cluster.add({ ...FOR_OTHER_WORKERS, priority: 5 });
    cluster.prefetched();
    expect(cluster.recalls({ ...PAUSE, queue: 'paused', paused: false })).toBe(true);
  });

  it('prefetches nothing while it shares its slots by weight', () => {
    const cluster = new FullWorker();
    cluster.command(setting({ weight: 3 }, 'other'));
    const jobId = cluster.add();
    cluster.add({ queue: 'other' });
    expect(cluster.tryPrefetch(jobId)).toBe(false);
  });

  it('prefetches nothing more until it has answered, even after a restart of the coordinator', () => {
    const cluster = new FullWorker();
    const first = cluster.prefetched();
    cluster.command(priorityChange(first));
    expect(cluster.tryPrefetch(cluster.add())).toBe(false);

    const replica = new CheckpointedReplica(cluster.replayed());
    replica.flush();
    expect(replica.restored({}, (records) => records).machine.prefetching.isBeingRecalled('w1')).toBe(true);

    cluster.giveBack(first);
    expect(cluster.tryPrefetch(first)).toBe(true);
    expect(cluster.machine.prefetching.isBeingRecalled('w1')).toBe(false);
  });
});

describe('a job with a limit key', () => {
  const WITH_KEY = { limitKey: 'acme' };
  const LIMITS_PER_KEY: Partial<QueueSettings>[] = [
    { maxRunningPerKey: 100 },
    { ratePerKey: { tokens: 100, perMs: 1_000, burst: 100 } },
  ];

  it.each([
    [18, false],
    [19, true],
  ])('is prefetched from a queue without limits at feature level %d: %s', (level, isPrefetched) => {
    const cluster = new FullWorker({ level });
    expect(cluster.tryPrefetch(cluster.add(WITH_KEY))).toBe(isPrefetched);
  });

  it.each([...LIMITS_PER_KEY, { fair: true } as const])('is not prefetched from a queue with %j', (settings) => {
    const cluster = new FullWorker({ level: 19 });
    cluster.command(setting(settings));
    expect(cluster.tryPrefetch(cluster.add(WITH_KEY))).toBe(false);
  });

  it.each(LIMITS_PER_KEY)('is recalled when its queue gets %j, unlike a job without a key', (settings) => {
    const withKey = new FullWorker({ level: 19 });
    const withoutKey = new FullWorker({ level: 19 });
    withKey.prefetched();
    withKey.prefetched(WITH_KEY);
    withoutKey.prefetched();
    expect([withKey.recalls(setting(settings)), withoutKey.recalls(setting(settings))]).toEqual([true, false]);
  });

  it('that comes back from a recall counts against the new limit of its key', () => {
    const cluster = new FullWorker({ level: 19 });
    const started = cluster.prefetched(WITH_KEY);
    const recalled = cluster.prefetched(WITH_KEY);
    cluster.command(setting({ maxRunningPerKey: 1 }));
    cluster.start('w1', cluster.attemptOf(started));
    cluster.giveBack(recalled);
    expect(cluster.machine.queue('default')).toMatchObject({ counts: { ready: 1 }, waitingForKey: 1 });
  });
});

describe('a Celery worker', () => {
  const ownLabels = { 'celery.queue/bulk': 'bulk', 'celery.queue/mail': 'mail' };
  const BULK = { queue: 'bulk' };
  const MAIL = { queue: 'mail' };

  it.each([
    [19, ownLabels, true],
    [18, ownLabels, false],
    [19, {}, false],
  ])('at level %d with %j prefetches a job while another queue has an older one: %s', (level, labels, isPrefetched) => {
    const cluster = new FullWorker({ level, ownLabels: labels });
    cluster.add(BULK);
    expect(cluster.tryPrefetch(cluster.add(MAIL))).toBe(isPrefetched);
  });

  it.each<Partial<JobSpec>>([MAIL, { ...BULK, priority: 1 }, { ...BULK, priority: -1 }])(
    'prefetches no job of the queue mail while an older one with %j is ready',
    (changes) => {
      const cluster = new FullWorker({ level: 19, ownLabels });
      cluster.add(changes);
      expect(cluster.tryPrefetch(cluster.add(MAIL))).toBe(false);
    },
  );

  it.each([
    ['bulk', true],
    ['mail', true],
    ['other', false],
  ])('with jobs of bulk and mail is recalled when an older job of %s becomes ready: %s', (queue, isRecalled) => {
    const cluster = new FullWorker({ level: 19, ownLabels });
    cluster.add({ queue, delayMs: 1_000 });
    cluster.prefetched(BULK);
    cluster.prefetched(MAIL);
    cluster.nowMs += 1_000;
    expect(cluster.recalls({ type: 'advanceTime' })).toBe(isRecalled);
  });

  it('is not recalled by a backlog in another queue, unless that is more urgent or has a weight', () => {
    const cluster = new FullWorker({ level: 19, ownLabels });
    cluster.prefetched(BULK);
    expect(cluster.recalls(submission(MAIL))).toBe(false);
    expect(cluster.recalls(submission({ ...MAIL, priority: 1 }))).toBe(true);

    const weighted = new FullWorker({ level: 19, ownLabels });
    weighted.prefetched(BULK);
    weighted.add(MAIL);
    expect(weighted.recalls(setting({ weight: 2 }, 'mail'))).toBe(true);
  });

  it('counts only while it is online, on a restored replica too', () => {
    const cluster = new FullWorker({ level: 19, ownLabels });
    const restoredHandlers = () => {
      const replica = new CheckpointedReplica(cluster.replayed());
      replica.flush();
      return [...replica.restored({}, (records) => records).machine.handlersInTurn];
    };
    expect([[...cluster.machine.handlersInTurn], restoredHandlers()]).toEqual([['mail'], ['mail']]);
    cluster.command({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'left' });
    expect([[...cluster.machine.handlersInTurn], restoredHandlers()]).toEqual([[], []]);
  });
});

describe('a prefetched job', () => {
  const cordon = { type: 'setWorkerScheduling', workerId: 'w1', evictAtMs: undefined, incarnation: undefined } as const;

  it.each<[string, Command]>([
    ['a pause', PAUSE],
    ['a timed pause', { ...PAUSE, forMs: 1_000 }],
    ['a concurrency limit', setting({ maxRunning: 5 })],
    ['a rate limit', setting({ rate: { tokens: 5, perMs: 1_000, burst: 5 } })],
    ['a cordon', { ...cordon, scheduling: 'cordoned', reason: '' }],
    ['a drain', { ...cordon, scheduling: 'draining', reason: '' }],
    ['a more urgent job', submission({ priority: 1, queue: 'urgent' })],
    ['a less urgent job, which another worker could start first', submission({ priority: -1 })],
  ])('is recalled by %s, unless its worker is older', (_, command) => {
    const cluster = new FullWorker();
    const older = new FullWorker({ features: ['prefetch'] });
    cluster.prefetched();
    older.prefetched();
    expect([cluster.recalls(command), older.recalls(command)]).toEqual([true, false]);
  });

  it.each<[string, (jobId: JobId) => Command]>([
    ['pause', () => PAUSE],
    ['limit', () => setting({ maxRunning: 5 })],
    ['cordon', () => ({ ...cordon, scheduling: 'cordoned', reason: '' })],
    ['cancellation', (jobId) => ({ type: 'cancelJob', jobId, reason: '' })],
  ])('makes a repeated %s wait for the same recall as the first', (_, commandFor) => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched();
    const command = commandFor(jobId);
    expect([cluster.recalls(command), cluster.recalls(command)]).toEqual([true, true]);
    cluster.giveBack(jobId);
    expect(cluster.recalls(command)).toBe(false);
  });

  it.each<[string, Command]>([
    ['a later job', submission({})],
    ['an urgent job for other workers', submission({ ...FOR_OTHER_WORKERS, priority: 1 })],
    ['the pause of another queue', { ...PAUSE, queue: 'other' }],
    ['a plain duplicate', submission({ uniqueKey: 'k', onDuplicate: 'drop' })],
  ])('is not disturbed by %s', (_, command) => {
    const cluster = new FullWorker();
    cluster.prefetched({ uniqueKey: 'k', onDuplicate: 'drop' });
    expect(cluster.recalls(command)).toBe(false);
  });

  it('is recalled when the delay of an urgent job ends', () => {
    const cluster = new FullWorker();
    cluster.add({ priority: 1, delayMs: 1_000 });
    cluster.prefetched();
    cluster.nowMs += 1_000;
    expect(cluster.recalls({ type: 'advanceTime' })).toBe(true);
  });

  it('is recalled by each command that affects it, and by no other command of the entry', () => {
    const cluster = new FullWorker();
    cluster.prefetched();
    const commands = [submission({}), submission({ priority: 1 }), submission(FOR_OTHER_WORKERS), PAUSE];
    expect(cluster.apply(...commands.map((command) => cluster.envelope(command))).recalls).toMatchObject([
      { commandIndex: 1, isRepeated: false },
      { commandIndex: 3, isRepeated: true },
    ]);
  });

  it.each<[string, (jobId: JobId) => Command]>([
    ['pause', () => PAUSE],
    ['cordon', () => ({ ...cordon, scheduling: 'cordoned', reason: '' })],
    ['cancellation', (jobId) => ({ type: 'cancelJob', jobId, reason: '' })],
  ])('is recalled again by a repeated %s, but not by a command for another queue or worker', (_, commandFor) => {
    const cluster = new FullWorker();
    cluster.open(aWorker('w2'));
    const command = commandFor(cluster.prefetched());
    expect([cluster.recalls(command), cluster.recalls(command)]).toEqual([true, true]);
    expect(cluster.recalls({ ...PAUSE, queue: 'other' })).toBe(false);
    expect(cluster.recalls({ ...cordon, workerId: 'w2', scheduling: 'cordoned', reason: '' })).toBe(false);
  });

  it('is recalled by an urgent job, and not again by the pause of another queue', () => {
    const cluster = new FullWorker();
    cluster.prefetched();
    expect(cluster.recalls(submission({ priority: 1 }))).toBe(true);
    expect(cluster.recalls({ ...PAUSE, queue: 'other' })).toBe(false);
  });

  it('leaves no trace when it is given back, and then runs as attempt 1', () => {
    const cluster = new FullWorker();
    const jobId = cluster.add();
    const { revision } = cluster.job(jobId);
    cluster.tryPrefetch(jobId);
    const first = cluster.attemptOf(jobId);
    cluster.giveBack(jobId);
    expect(cluster.job(jobId)).toMatchObject({ state: 'ready', attempts: [], lostAttempts: 0, revision });
    expect(cluster.tryPrefetch(jobId)).toBe(true);
    expect(cluster.report('w1', first, { end: GIVEN_BACK })).toEqual(reported('duplicate'));
    expect(cluster.job(jobId)).toMatchObject({ state: 'assigned', attempts: [{ attempt: 1 }] });
  });

  it('takes back a step that was recorded before its start', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched();
    const entry = {
      kind: 'step',
      name: 'start',
      durationMs: 0,
      value: '1',
      isCaught: false,
      beforeStart: true,
    } as const;
    const { revision } = cluster.job(jobId);
    const writes = [{ ...cluster.attemptOf(jobId), entry }];
    cluster.command({ type: 'writeJournal', workerId: 'w1', incarnation: 1, writes });
    expect(cluster.job(jobId)).toMatchObject({ state: 'assigned', journal: { entries: [{ name: 'start' }] } });
    cluster.giveBack(jobId);
    expect(cluster.job(jobId).journal).toBeUndefined();
    expect(cluster.job(jobId).revision).toBe(revision);
  });

  it.each([{}, { cleanUpTimeoutMs: 1_000 }])('with %j is cancelled like a waiting job', (changes) => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched(changes);
    expect(cluster.recalls({ type: 'cancelJob', jobId, reason: 'r' })).toBe(true);
    cluster.giveBack(jobId);
    expect(cluster.job(jobId)).toMatchObject({ state: 'cancelled', attempts: [] });
    expect(cluster.job(jobId).journal).toBeUndefined();
  });

  it('can be changed only after it has been given back', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched();
    const { replies, recalls } = cluster.apply(cluster.envelope(priorityChange(jobId)));
    expect(replies).toEqual([refused({ code: 'jobStateUnfit', jobId, state: 'assigned' })]);
    expect(recalls).toMatchObject([{ workerId: 'w1', jobIds: [jobId] }]);
    cluster.giveBack(jobId);
    expect(cluster.command(priorityChange(jobId))).toMatchObject({ type: 'jobChanged' });
  });

  it('is recalled by a change or a cancellation of its array', () => {
    for (const commandFor of [priorityChange, (jobId: JobId): Command => ({ type: 'cancelJob', jobId, reason: '' })]) {
      const cluster = new FullWorker();
      const arrayId = cluster.add({ array: { size: 5, maxRunning: 0, maxFailed: 0 } });
      expect(cluster.tryPrefetch([...cluster.machine.readyClasses()][0]?.first().jobId ?? '')).toBe(true);
      expect(cluster.recalls(commandFor(arrayId))).toBe(true);
    }
  });

  it('is recalled by a change of the workflow above its array', () => {
    const cluster = new FullWorker();
    const job = aSpec({ task: TASK, array: { size: 5, maxRunning: 0, maxFailed: 0 } });
    const workflowId = cluster.add({
      task: { kind: 'workflow', steps: [{ name: 'a', needs: {}, job: job }] },
    });
    const jobId = [...cluster.machine.readyClasses()][0]?.first().jobId ?? '';
    expect(cluster.tryPrefetch(jobId)).toBe(true);
    const { recalls } = cluster.apply(cluster.envelope(priorityChange(workflowId)));
    expect(recalls).toMatchObject([{ jobIds: [cluster.job(jobId).part?.parent, jobId] }]);
  });

  it.each([{ startedAtMs: 1 }, { end: anEnd('succeeded') }])(
    'starts its array only with a start or an end (%#)',
    (report) => {
      const cluster = new FullWorker();
      const arrayId = cluster.add({ array: { size: 5, maxRunning: 0, maxFailed: 0 } });
      const jobId = [...cluster.machine.readyClasses()][0]?.first().jobId ?? '';
      cluster.tryPrefetch(jobId);
      cluster.giveBack(jobId);
      expect(cluster.tryPrefetch(jobId)).toBe(true);
      expect(cluster.job(arrayId).parts?.startedAtMs).toBe(0);
      cluster.report('w1', cluster.attemptOf(jobId), report);
      expect(cluster.job(arrayId).parts?.startedAtMs).toBeGreaterThan(0);
    },
  );

  it('is not disturbed by a change that names an outdated revision', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched();
    const ifRevision = cluster.job(jobId).revision + 1;
    expect(cluster.recalls({ type: 'cancelJob', jobId, reason: '', ifRevision })).toBe(false);
  });

  it('is replaced after it has been given back', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched({ uniqueKey: 'k', uniqueForMs: 1_000 });
    const replacement = submission({ uniqueKey: 'k', onDuplicate: 'replace', labels: { newer: '' } });
    expect(cluster.command(replacement)).toMatchObject({ type: 'refused' });
    cluster.giveBack(jobId);
    expect(cluster.command(replacement)).toMatchObject({ jobIds: [jobId] });
    expect(cluster.job(jobId).spec.labels).toEqual({ newer: '' });
  });

  it('goes on counting as started once its unique key has got another job', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched({ uniqueKey: 'k', onDuplicate: 'drop' });
    cluster.command({ ...submission({ uniqueKey: 'k' }), skipsRecall: true } as Command);
    cluster.giveBack(jobId);
    expect(cluster.job(jobId)).toMatchObject({ state: 'ready', attempts: [{ state: 'lost' }], lostAttempts: 0 });
  });

  it('counts as no loss if its worker comes back without features, as the guard of a dead agent does', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched();
    cluster.open(aWorker('w1', { incarnation: 2 }));
    const attempts = [{ state: 'lost', end: { errorType: 'startUnknown' } }];
    expect(cluster.job(jobId)).toMatchObject({ attempts, lostAttempts: 0 });
  });

  it('may have run if its worker dies, which counts as no loss, and is not prefetched again', () => {
    const cluster = new FullWorker();
    const jobId = cluster.prefetched();
    cluster.command({ type: 'loseAttempts', attempts: [cluster.attemptOf(jobId)], reason: 'silent' });
    const attempts = [{ state: 'lost', end: { errorType: 'startUnknown' } }];
    expect(cluster.job(jobId)).toMatchObject({ state: 'ready', attempts, lostAttempts: 0, drainedAttempts: 0 });
    expect(cluster.tryPrefetch(jobId)).toBe(false);
  });
});
