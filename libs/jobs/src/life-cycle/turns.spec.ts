import { anArray, aStep, aWorkflow } from '../features/workflows/workflows.spec-support.js';
import type { BackfillSchedule } from '../model/commands/commands.js';
import type { ExecTask, JobId } from '../model/records/jobs/job.js';
import type { JobsOptions } from '../model/records/options.js';
import { NO_QUEUE_SETTINGS } from '../model/records/queues/queue.js';
import { MAX_WAITING_FIRINGS } from '../model/records/schedules/schedule.js';
import type { OverlapPolicy, ScheduleRecord, ScheduleSpec } from '../model/records/schedules/schedule.js';
import { restoreJobsStateMachine } from '../state-machine/state-machine.js';
import { anEnd, aScheduleSpec, aSpec, aWorker, Driver } from '../testing/machine.spec-support.js';

const ID = 'nightly';
const ONE_AT_A_TIME = ['skip', 'bufferOne', 'bufferAll', 'cancelOther', 'terminateOther'] as const;
const WEBHOOK = { verify: 'token', key: 'key', keyGraceMs: 0 } as const;

class Runs extends Driver {
  constructor(changes: Partial<ScheduleSpec> = {}, level?: number, options?: Partial<JobsOptions>) {
    super(options);
    this.raiseLevel(level);
    this.open(aWorker('w1', { capacity: 100 }));
    this.define(changes);
  }

  get record(): ScheduleRecord {
    return this.machine.schedule(ID) as ScheduleRecord;
  }

  /** The runs that have their turn. */
  get active(): readonly JobId[] {
    return this.machine.scheduleJobs(ID).active;
  }

  define(changes: Partial<ScheduleSpec>): void {
    const spec = aScheduleSpec({ webhook: WEBHOOK, ...changes });
    this.command({ type: 'setSchedule', scheduleId: ID, spec, paused: false });
  }

  backfill(count: number, changes: Partial<BackfillSchedule> = {}): JobId[] {
    const nominalMs = Array.from({ length: count }, (_, index) => index + 1);
    const command = { type: 'backfillSchedule', scheduleId: ID, nominalMs, overlap: 'bufferAll' } as const;
    const events = this.eventsOf(() => this.command({ ...command, revision: this.record.revision, ...changes }));
    return events.flatMap((event) => (event.type === 'jobSubmitted' ? [event.jobId] : []));
  }

  /** Starts a regular run. Returns its id, or the reason why it was skipped. */
  fire(by: 'timer' | 'catchUp' | 'trigger' | 'webhook' = 'timer'): string {
    const { revision, decidedThroughMs: afterMs } = this.record;
    const nominalMs = [this.nowMs + 1];
    this.nowMs += by === 'catchUp' ? 60_000 : 1;
    if (by === 'trigger') {
      this.command({ type: 'triggerSchedule', scheduleId: ID });
    } else if (by === 'webhook') {
      const delivery = { body: '', deliveryId: '', event: '', contentType: '' };
      this.command({
        type: 'deliverWebhook',
        scheduleId: ID,
        revision,
        fingerprints: [],
        delivery,
        date: '2023-11-14',
      });
    } else {
      this.command({ type: 'fireSchedules', due: [{ scheduleId: ID, revision, afterMs, nominalMs, more: false }] });
    }
    const { jobId, reason = '' } = this.record.ledger.at(-1) ?? {};
    return jobId ?? reason;
  }

  end(jobId: JobId | undefined, outcome: 'succeeded' | 'failed' = 'succeeded'): void {
    this.finish('w1', this.assign(jobId ?? '', 'w1'), anEnd(outcome));
  }

  cancel(jobId: JobId | undefined): void {
    this.command({ type: 'cancelJob', jobId: jobId ?? '', reason: '' });
  }

  pass(durationMs: number): void {
    this.nowMs += durationMs;
    this.command({ type: 'advanceTime' });
  }

  /** Gives all runs their turns by cancelling the oldest active run. Returns the active runs before each step. */
  turns(): (readonly JobId[])[] {
    const turns: (readonly JobId[])[] = [];
    while (this.active.length > 0) {
      turns.push(this.active);
      this.cancel(this.active[0]);
    }
    return turns;
  }

  failedRuns(count: number): JobId[] {
    const runs = this.backfill(count);
    for (const jobId of runs) this.end(jobId, 'failed');
    return runs;
  }
}

const oneByOne = (...jobIds: readonly (JobId | undefined)[]) => jobIds.map((jobId) => [jobId]);

describe('a regular run during a backfill', () => {
  describe.each(['timer', 'catchUp', 'trigger', 'webhook'] as const)('by %s', (by) => {
    it.each(ONE_AT_A_TIME)('takes the next turn and cancels nothing under %s', (overlap) => {
      const runs = new Runs({ overlap });
      const [first, ...rest] = runs.backfill(3);
      const regular = runs.fire(by);
      expect(runs.turns()).toEqual(oneByOne(first, regular, ...rest));
    });
  });

  it.each<[OverlapPolicy, string[]]>([
    ['skip', ['waiting', 'overlap', 'overlap']],
    ['bufferOne', ['waiting', 'waiting', 'bufferFull']],
    ['bufferAll', ['waiting', 'waiting', 'waiting']],
    ['cancelOther', ['cancelled', 'cancelled', 'waiting']],
    ['terminateOther', ['cancelled', 'cancelled', 'waiting']],
    ['allowAll', ['ready', 'ready', 'ready']],
  ])('follows %s among the other regular runs', (overlap, expected) => {
    const runs = new Runs({ overlap });
    const backfilled = runs.backfill(2);
    const fired = [runs.fire(), runs.fire(), runs.fire()];
    expect(fired.map((id) => (id.startsWith('j') ? runs.job(id).state : id))).toEqual(expected);
    expect(backfilled.map((jobId) => runs.job(jobId).state)).toEqual(['ready', 'waiting']);
  });

  it.each(ONE_AT_A_TIME)('takes turns with the triggers for other days under %s', (overlap) => {
    const runs = new Runs({ overlap });
    const triggerFor = (date: string) => {
      runs.command({ type: 'triggerSchedule', scheduleId: ID, date, today: '2023-11-14' });
      return runs.record.ledger.at(-1)?.jobId;
    };
    const first = triggerFor('2023-01-01');
    const second = triggerFor('2023-01-02');
    const regular = runs.fire();
    expect(runs.turns()).toEqual(oneByOne(first, regular, second));
  });

  it('keeps the turn of the run that it replaces', () => {
    const runs = new Runs({ overlap: 'cancelOther' });
    runs.fire();
    const backfilled = runs.backfill(2);
    const regular = runs.fire();
    expect(runs.turns()).toEqual(oneByOne(regular, ...backfilled));
  });

  it('is not cancelled by a backfill that replaces an earlier backfill', () => {
    const runs = new Runs();
    runs.backfill(2);
    const regular = runs.fire();
    const replacement = runs.backfill(1, { overlap: 'cancelOther' });
    expect(runs.turns()).toEqual(oneByOne(regular, ...replacement));
  });

  it('spares the backfill when it replaces more runs than one command may cancel', () => {
    const runs = new Runs({ overlap: 'allowAll' }, undefined, { maxJobsPerSlice: 1 });
    runs.fire();
    const backfilled = runs.backfill(2);
    runs.fire();
    runs.fire();
    runs.define({ overlap: 'cancelOther' });
    const regular = runs.fire();
    while (runs.machine.nextDueMs === runs.nowMs) runs.pass(0);
    expect(runs.turns()).toEqual(oneByOne(backfilled[0], regular, backfilled[1]));
  });

  it.each(['timer', 'webhook'] as const)('by %s is not skipped, however many backfilled runs wait', (by) => {
    const runs = new Runs({ overlap: 'bufferAll' });
    runs.backfill(MAX_WAITING_FIRINGS + 1);
    expect(runs.job(runs.fire(by)).waitReason).toBe('overlap');
  });

  it('is not skipped because the backfill has filled the queue', () => {
    const runs = new Runs({ overlap: 'bufferAll' });
    runs.command({
      type: 'setQueue',
      queue: 'default',
      ifRevision: undefined,
      settings: { ...NO_QUEUE_SETTINGS, maxUnfinished: 2 },
    });
    expect(runs.backfill(3)).toHaveLength(2);
    expect([runs.fire(), runs.fire(), runs.fire()]).toEqual([
      expect.stringMatching(/^j/),
      expect.stringMatching(/^j/),
      'tooManyJobs',
    ]);
  });

  describe.each([ID, 'neighbour'])('of the schedule %s', (scheduleId) => {
    it.each(['cluster', 'queue'])('is not skipped because the backfill has filled the %s, but the next is', (full) => {
      const runs = new Runs({ overlap: 'bufferAll' }, undefined, full === 'cluster' ? { maxUnfinishedJobs: 2 } : {});
      const settings = { ...NO_QUEUE_SETTINGS, ...(full === 'queue' && { maxUnfinished: 1 }) };
      runs.command({ type: 'setQueue', queue: 'default', ifRevision: undefined, settings });
      runs.command({ type: 'setSchedule', scheduleId: 'neighbour', spec: aScheduleSpec(), paused: false });
      runs.backfill(3, { scheduleId, revision: runs.machine.schedule(scheduleId)?.revision ?? 0 });
      for (const by of ['timer', 'trigger', 'webhook'] as const) {
        const jobId = runs.fire(by);
        expect([jobId, runs.fire('timer')]).toEqual([expect.stringMatching(/^j/), 'tooManyJobs']);
        runs.cancel(jobId);
      }
    });
  });

  it('does not hold up the backfill if the schedule allows overlap', () => {
    const runs = new Runs({ overlap: 'allowAll' });
    const regular = runs.fire();
    const [first, second] = runs.backfill(2);
    runs.end(first);
    expect(runs.active).toEqual([regular, second]);
  });

  it('keeps its turn if it is moved to another queue, and the schedule is paused, changed and deleted', () => {
    const runs = new Runs();
    const [first, second] = runs.backfill(2);
    const regular = runs.fire();
    runs.command({ type: 'changeJob', jobId: regular, ifRevision: undefined, priority: undefined, queue: 'other' });
    runs.command({ type: 'pauseSchedule', scheduleId: ID, paused: true, reason: '' });
    runs.define({ overlap: 'cancelOther' });
    runs.command({ type: 'deleteSchedule', scheduleId: ID });
    expect(runs.turns()).toEqual(oneByOne(first, regular, second));
  });

  it('is skipped below feature level 13, and takes the next turn of the same backfill from then on', () => {
    const runs = new Runs({}, 12);
    const [first, second] = runs.backfill(2);
    expect(runs.fire()).toBe('overlap');
    runs.raiseLevel();
    const regular = runs.fire();
    expect(runs.turns()).toEqual(oneByOne(first, regular, second));
  });
});

it('a run that waits for its first turn starts beside the others if the user retries it', () => {
  const runs = new Runs();
  const [first, second = ''] = runs.backfill(3);
  runs.retry(second);
  expect(runs.active).toEqual([first, second]);
});

describe('a backfill with maxRunning', () => {
  it('keeps that many runs active, and lets a regular run go alone', () => {
    const runs = new Runs();
    const [a, b, c, d, e] = runs.backfill(5, { maxRunning: 2 });
    runs.end(a);
    const regular = runs.fire();
    expect(runs.turns()).toEqual([[b, c], [c], [regular], [d, e], [e]]);
  });

  it('fills up again when the regular run that waited is cancelled', () => {
    const runs = new Runs();
    const [a, b, c] = runs.backfill(3, { maxRunning: 2 });
    const regular = runs.fire();
    runs.end(a);
    runs.cancel(regular);
    expect(runs.active).toEqual([b, c]);
  });

  it('never runs beside an earlier or a later backfill that runs one at a time, also after a restart', () => {
    const runs = new Runs();
    const [earlier] = runs.backfill(1);
    const [a, b] = runs.backfill(2, { maxRunning: 3 });
    const [later] = runs.backfill(1);
    const { machine } = runs;
    restoreJobsStateMachine({}, machine.appliedSlot, machine.records(), machine.stateHash()).checkInvariants();
    expect(runs.turns()).toEqual([[earlier], [a, b], [b], [later]]);
  });

  it('starts large runs over several log entries', () => {
    const job = aSpec({ task: { ...(aSpec().task as ExecTask), script: 'x'.repeat(10_000) } });
    const runs = new Runs({ job }, undefined, { maxBytesPerSlice: 15_000 });
    runs.fire();
    runs.backfill(8, { maxRunning: 5 });
    expect(runs.turns().map(({ length }) => length)).toEqual([1, 3, 5, 5, 5, 4, 3, 2, 1]);
  });
});

describe('retried runs', () => {
  it.each(ONE_AT_A_TIME)('go one at a time under %s, and neither cost nor yield to a regular run', (overlap) => {
    const runs = new Runs({ overlap });
    const [first, ...rest] = runs.failedRuns(3);
    runs.command({ type: 'redriveQueue', queue: 'default', limit: 10 });
    const regular = runs.fire();
    expect(runs.turns()).toEqual(oneByOne(first, regular, ...rest));
  });

  it('start at once if the schedule allows overlap, and below feature level 13', () => {
    for (const runs of [new Runs({ overlap: 'allowAll' }), new Runs({}, 12)]) {
      const failed = runs.failedRuns(2);
      for (const jobId of failed) runs.retry(jobId);
      expect(runs.active).toEqual(failed);
    }
  });

  it('from the history wait for the active run, and go before the rest of a backfill', () => {
    const runs = new Runs({ overlap: 'cancelOther' });
    const old = runs.fire();
    runs.end(old);
    const [first, second] = runs.backfill(2);
    runs.retry(old);
    const regular = runs.fire();
    expect(runs.turns()).toEqual(oneByOne(first, regular, old, second));
  });

  it('do not wait for the rest of their first delay', () => {
    const runs = new Runs({ job: aSpec({ delayMs: 60_000 }) });
    const jobId = runs.fire();
    runs.cancel(jobId);
    const regular = runs.fire();
    runs.retry(jobId);
    runs.cancel(regular);
    expect(runs.job(jobId).state).toBe('ready');
  });

  it('of a deleted schedule take turns', () => {
    const runs = new Runs();
    const failed = runs.failedRuns(2);
    runs.command({ type: 'deleteSchedule', scheduleId: ID });
    for (const jobId of failed) runs.retry(jobId);
    expect(runs.turns()).toEqual(oneByOne(...failed));
  });

  it('keep waiting if the retry is repeated', () => {
    const runs = new Runs();
    const failed = runs.failedRuns(2);
    for (const jobId of [...failed, ...failed.slice(1)]) runs.retry(jobId);
    expect(runs.turns()).toEqual(oneByOne(...failed));
  });

  const workflow = aSpec(aWorkflow(aStep('a')));

  it.each([
    ['an array', aSpec(anArray(2)), {}],
    ['a workflow', workflow, {}],
    ['a step', workflow, { part: 0 }],
    ['a corrected workflow', workflow, { corrected: { ...workflow, priority: 1 } }],
  ])('of %s create no child job before their turn, and can be cancelled meanwhile', (_, job, selection) => {
    const runs = new Runs({ job });
    const jobId = runs.fire();
    runs.cancel(jobId);
    const regular = runs.fire();
    const readyBefore = runs.machine.readyCount();
    const retry = () => {
      runs.command({ type: 'retryJob', jobId, ifRevision: undefined, ended: runs.job(jobId), ...selection });
      expect([runs.job(jobId).waitReason, runs.machine.readyCount()]).toEqual(['overlap', readyBefore]);
    };
    retry();
    runs.cancel(jobId);
    retry();
    runs.cancel(regular);
    expect([runs.job(jobId).state, runs.machine.readyCount()]).toEqual(['running', readyBefore]);
  });
});

describe('the copy of a run', () => {
  function copy(runs: Runs): JobId {
    const spec = aSpec({ inputs: { schedule: { scheduleId: ID, nominalMs: 1 } } });
    const reply = runs.command({ type: 'submitJobs', specs: [spec], idempotencyKey: '', isRun: true });
    return reply.type === 'jobsSubmitted' ? (reply.jobIds[0] ?? '') : '';
  }

  it.each(ONE_AT_A_TIME)('waits for its turn under %s, and lets a regular run go first', (overlap) => {
    const runs = new Runs({ overlap });
    const first = copy(runs);
    const second = copy(runs);
    const regular = runs.fire();
    expect(runs.turns()).toEqual(oneByOne(first, regular, second));
  });

  it('starts at once if the schedule allows overlap', () => {
    const runs = new Runs({ overlap: 'allowAll' });
    const started = [runs.fire(), copy(runs), copy(runs)];
    expect(runs.active).toEqual(started);
  });
});

describe('the timeout for starting', () => {
  const job = aSpec({ scheduleToStartTimeoutMs: 1_000 });

  it.each([12, 13])('counts from the turn for a backfill of level %i, and for a regular run behind it', (level) => {
    const runs = new Runs({ job, overlap: 'bufferAll' }, level);
    const [first = '', second = ''] = runs.backfill(2);
    const attempt = runs.assign(first, 'w1');
    runs.start('w1', attempt);
    const regular = runs.fire();
    runs.raiseLevel();
    runs.pass(5_000);
    runs.finish('w1', attempt);
    runs.pass(999);
    expect(runs.active).toEqual([regular]);
    runs.pass(1);
    expect([runs.job(regular).state, runs.job(second).state]).toEqual(['expired', 'ready']);
  });

  it('still ends a regular run that waits only for other regular runs', () => {
    const runs = new Runs({ job, overlap: 'bufferAll' });
    runs.start('w1', runs.assign(runs.fire(), 'w1'));
    const second = runs.fire();
    runs.pass(1_000);
    expect(runs.job(second).state).toBe('expired');
  });
});
