import type { JobId, Step } from '../../model/records/jobs/job.js';
import { aSpec } from '../../testing/machine.spec-support.js';
import { CLEAN_UP_LIMIT_MS } from '../workflows/clean-up.js';
import { aStep, aWorkflow, WorkflowDriver } from '../workflows/workflows.spec-support.js';
import type { SignalJob } from '../../model/records/workflows/signal.js';
import { MAX_KEPT_SIGNAL_UNITS } from './signal-job.js';

const DAY_MS = 86_400_000;

function aWait(name: string, needs: Step['needs'] = {}, timeoutMs = 0, more: Partial<Step> = {}): Step {
  return aStep(name, needs, {
    job: aSpec({ task: { kind: 'wait', prompt: 'Apply?', timeoutMs } }),
    ...more,
  });
}

const deployment = (timeoutMs = 0) =>
  aWorkflow(
    aStep('plan'),
    aWait('approve', { plan: 'succeeded' }, timeoutMs),
    aStep('apply', { approve: 'succeeded' }),
  );

class SignalDriver extends WorkflowDriver {
  /** Gives a signal, and returns its outcome or the code of its refusal. */
  signal(jobId: JobId, part: number, more: Partial<SignalJob> = {}): string {
    const content = { rejected: false, data: '', reason: '', sender: 'anna@web1' };
    const reply = this.command({ type: 'signalJob', jobId, part, ...content, ...more });
    if (reply.type === 'refused') return reply.refusal.code;
    return reply.type === 'jobSignalled' ? reply.outcome : reply.type;
  }

  /** Submits a deployment, and runs it up to its approval. */
  awaitingApproval(timeoutMs = 0): JobId {
    const jobId = this.submitOne(deployment(timeoutMs));
    this.run(jobId, 0);
    return jobId;
  }

  rerun(jobId: JobId, part?: number): void {
    const ended = this.job(jobId);
    this.command({ type: 'retryJob', jobId, ifRevision: undefined, ended, ...(part === undefined ? {} : { part }) });
  }

  cancelJob(jobId: JobId): void {
    this.command({ type: 'cancelJob', jobId, reason: '' });
  }

  awaiting(): readonly string[] {
    const jobs = this.machine.listJobs({ states: [], queue: '', awaitingSignal: true }, undefined, 100);
    return jobs.map(({ part }) => `${part?.parent}.${part?.step}`);
  }
}

let driver: SignalDriver;
beforeEach(() => {
  driver = new SignalDriver();
});

describe('a wait step', () => {
  it('is neither ready nor running in its queue, and is listed until its signal comes', () => {
    const jobId = driver.awaitingApproval();
    expect(driver.job(driver.part(jobId, 1))).toMatchObject({ state: 'waiting', waitReason: 'signal' });
    expect(driver.machine.queue('default')?.counts).toMatchObject({ waiting: 1, ready: 0, assigned: 0, running: 0 });
    expect(driver.awaiting()).toEqual([`${jobId}.approve`]);
    driver.pass(400 * DAY_MS);
    expect(driver.signal(jobId, 1)).toBe('delivered');
    expect(driver.states(jobId)).toBe('running: succeeded succeeded ready');
    expect(driver.awaiting()).toEqual([]);
  });

  it('hands the data of its signal to when, forEach and later steps', () => {
    const needs = { approve: 'succeeded' };
    const jobId = driver.submitOne(
      aWorkflow(
        aWait('approve'),
        aStep('yes', needs, { when: 'approve.id == 1234567890123456789' }),
        aStep('no', needs, { when: 'approve.id == 1234567890123456788' }),
        aStep('each', needs, { forEach: 'approve.zones' }),
      ),
    );
    const data = '{"id": 1234567890123456789, "zones": ["a", "b"]}';
    driver.signal(jobId, 0, { data });
    expect(driver.states(jobId)).toBe('running: succeeded ready skipped running');
    expect(driver.job(driver.part(jobId, 3)).parts?.items).toEqual(['a', 'b']);
    expect(driver.job(jobId).parts?.notes[0]?.result).toBe(data);
  });

  it('fails when it is rejected, and names who did that', () => {
    const jobId = driver.awaitingApproval();
    driver.signal(jobId, 1, { rejected: true, reason: 'wrong region' });
    expect(driver.states(jobId)).toBe('failed: succeeded failed cancelled');
    expect(driver.job(jobId).parts?.failure).toBe('step approve failed: rejected by alice: wrong region');
  });

  it('times out after weeks, counted from its turn', () => {
    const jobId = driver.submitOne(deployment(60 * DAY_MS));
    driver.pass(DAY_MS);
    driver.run(jobId, 0);
    driver.pass(60 * DAY_MS - 1_000);
    expect(driver.states(jobId)).toBe('running: succeeded ready waiting');
    driver.pass(1_000);
    expect(driver.job(jobId).parts?.failure).toBe('step approve failed: timed out: no signal came within 60d');
    expect(driver.signal(jobId, 1)).toBe('ended');
  });

  it('takes no signal after its timeout, even before the timer has fired', () => {
    const jobId = driver.awaitingApproval(DAY_MS);
    driver.nowMs += DAY_MS;
    expect(driver.signal(jobId, 1)).toBe('ended');
    expect(driver.states(jobId)).toBe('failed: succeeded failed cancelled');
  });

  it.each([
    ['a retry', { type: 'retryJob' }],
    ['a delay of 0', { type: 'changeJob', priority: undefined, queue: undefined, delayMs: 0 }],
    ['a longer delay', { type: 'changeJob', priority: undefined, queue: undefined, delayMs: 5 }],
  ] as const)('is not ended by %s', (_, command) => {
    const jobId = driver.awaitingApproval();
    const reply = driver.command({ ...command, jobId: driver.part(jobId, 1), ifRevision: undefined });
    expect(reply).toMatchObject({ refusal: { code: 'jobAwaitsSignal' } });
    expect(driver.awaiting()).toHaveLength(1);
  });

  it('keeps waiting when its workflow moves to another queue', () => {
    const jobId = driver.awaitingApproval();
    driver.command({ type: 'changeJob', jobId, ifRevision: undefined, priority: 5, queue: 'fast' });
    expect(driver.job(driver.part(jobId, 1))).toMatchObject({ waitReason: 'signal', spec: { queue: 'fast' } });
  });

  it('is the only kind of step that takes a signal', () => {
    const jobId = driver.awaitingApproval();
    expect([2, 3].map((part) => driver.signal(jobId, part))).toEqual(['jobUnknown', 'jobUnknown']);
  });
});

describe('an early signal', () => {
  it.each([
    [false, 'running: succeeded succeeded ready'],
    [true, 'failed: succeeded failed cancelled'],
  ])('is kept until the turn of its step (rejected: %s)', (rejected, states) => {
    const jobId = driver.submitOne({ ...deployment(), delayMs: DAY_MS });
    expect(driver.signal(jobId, 1, { rejected })).toBe('kept');
    driver.pass(DAY_MS);
    expect(driver.states(jobId)).toBe('running: ready waiting waiting');
    driver.run(jobId, 0);
    expect(driver.states(jobId)).toBe(states);
  });

  it('may be repeated, but not contradicted', () => {
    const jobId = driver.submitOne(deployment());
    const given = [{ data: '1' }, { data: '1', sender: 'ben' }, { data: '2' }, { data: '1', rejected: true }];
    expect(given.map((signal) => driver.signal(jobId, 1, signal))).toEqual([
      'kept',
      'repeated',
      'conflict',
      'conflict',
    ]);
    expect(driver.job(jobId).parts?.notes[1]?.signal).toMatchObject({ data: '1', sender: 'anna@web1' });
  });

  it('does not run a step that is skipped', () => {
    const jobId = driver.submitOne(aWorkflow(aStep('plan'), aWait('approve', { plan: 'failed' })));
    driver.signal(jobId, 1, { rejected: true });
    driver.run(jobId, 0);
    expect(driver.states(jobId)).toBe('succeeded: succeeded skipped');
  });

  it('is refused beyond a limit on data, which does not hold once the step waits', () => {
    const needs = { plan: 'succeeded' };
    const jobId = driver.submitOne(aWorkflow(aStep('plan'), aWait('a', needs), aWait('b', needs)));
    expect(driver.signal(jobId, 1, { data: '1'.repeat(MAX_KEPT_SIGNAL_UNITS) })).toBe('kept');
    expect(driver.signal(jobId, 2, { data: '1' })).toBe('noRoom');
    driver.run(jobId, 0);
    expect(driver.signal(jobId, 2, { data: '1' })).toBe('delivered');
  });
});

describe('a retry', () => {
  it('keeps an approval if only later steps run again', () => {
    const jobId = driver.awaitingApproval();
    driver.signal(jobId, 1);
    driver.run(jobId, 2, 'failed');
    driver.rerun(jobId);
    expect(driver.states(jobId)).toBe('running: succeeded succeeded ready');
  });

  it.each([0, 1])('from step %i asks again, and ignores a resent request of the earlier run', (from) => {
    const jobId = driver.awaitingApproval();
    const stepJobId = driver.part(jobId, 1);
    driver.signal(jobId, 1, { key: 'first' });
    driver.run(jobId, 2, 'failed');
    driver.rerun(jobId, from);
    expect(driver.signal(jobId, 1, { key: 'first' })).toBe('repeated');
    expect(driver.signal(jobId, 1, { stepJobId })).toBe('ended');
    if (from === 0) driver.run(jobId, 0);
    expect(driver.awaiting()).toEqual([`${jobId}.approve`]);
    expect(driver.signal(jobId, 1, { key: 'second' })).toBe('delivered');
  });

  it('ignores a resent request that was first accepted at feature level 18', () => {
    driver = new SignalDriver({}, 18);
    const jobId = driver.awaitingApproval();
    driver.signal(jobId, 1, { key: 'first' });
    driver.run(jobId, 2, 'failed');
    driver.raiseLevel();
    driver.rerun(jobId, 1);
    expect(driver.signal(jobId, 1, { key: 'first' })).toBe('repeated');
    expect(driver.awaiting()).toEqual([`${jobId}.approve`]);
  });

  it('ignores a resent request for a wait that was a command before a correction', () => {
    const jobId = driver.submitOne(aWorkflow(aStep('approve'), aStep('apply', { approve: 'succeeded' })));
    driver.run(jobId, 0, 'failed');
    const corrected = aSpec(aWorkflow(aWait('approve'), aStep('apply', { approve: 'succeeded' })));
    driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ended: driver.job(jobId), corrected });
    expect(driver.signal(jobId, 0, { key: 'first' })).toBe('delivered');
    driver.run(jobId, 1, 'failed');
    driver.rerun(jobId, 0);
    expect(driver.signal(jobId, 0, { key: 'first' })).toBe('repeated');
  });

  it('drops a signal that was kept and never used', () => {
    const jobId = driver.submitOne(deployment());
    driver.signal(jobId, 1);
    driver.run(jobId, 0, 'failed');
    driver.rerun(jobId);
    driver.run(jobId, 0);
    expect(driver.awaiting()).toEqual([`${jobId}.approve`]);
  });

  it('starts the timeout again', () => {
    const jobId = driver.awaitingApproval(DAY_MS);
    driver.pass(DAY_MS);
    driver.rerun(jobId);
    driver.pass(DAY_MS - 1_000);
    expect(driver.signal(jobId, 1)).toBe('delivered');
  });
});

describe('a stopped workflow', () => {
  it('cancels its waits, when it is cancelled or times out', () => {
    const cancelled = driver.submitOne(aWorkflow(aWait('approve')));
    const late = driver.submitOne({ ...aWorkflow(aWait('approve')), startToCloseTimeoutMs: DAY_MS });
    driver.cancelJob(cancelled);
    driver.pass(DAY_MS);
    expect([cancelled, late].map((jobId) => driver.states(jobId))).toEqual([
      'cancelled: cancelled',
      'failed: cancelled',
    ]);
    expect(driver.awaiting()).toEqual([]);
  });

  it('gives a wait with always an hour, or its own timeout', () => {
    const always = { always: true } as const;
    const jobId = driver.submitOne(aWorkflow(aWait('open', {}, 0, always), aWait('timed', {}, DAY_MS, always)));
    driver.cancelJob(jobId);
    driver.pass(CLEAN_UP_LIMIT_MS);
    expect(driver.states(jobId)).toBe('running: cancelled ready');
    expect(driver.signal(jobId, 1)).toBe('delivered');
    expect(driver.states(jobId)).toBe('cancelled: cancelled succeeded');
  });
});

describe('a restored cluster', () => {
  it('takes signals until its release, and then fails the waits whose timeout has passed', () => {
    const signalled = driver.awaitingApproval(DAY_MS);
    const forgotten = driver.awaitingApproval(DAY_MS);
    driver.nowMs += 2 * DAY_MS;
    driver.machine.beginNewGroup(1_000_000, driver.nowMs);
    driver.nowMs += DAY_MS;
    expect(driver.signal(signalled, 1)).toBe('delivered');
    driver.command({ type: 'release', decidedAtMs: driver.nowMs });
    driver.pass(1);
    expect(driver.states(signalled)).toBe('running: succeeded succeeded ready');
    expect(driver.states(forgotten)).toBe('failed: succeeded failed cancelled');
  });
});

describe('a notification on signal', () => {
  const notification = { to: ['mailto:ops'], on: ['signal'], queue: '', schedule: '', labels: {} } as const;
  const subscription = { type: 'setNotification', name: 'ask', notification, keepsKey: false } as const;
  const messages = () =>
    driver.machine.notifications.outbox().map(({ phase, incident }) => `${phase} ${incident.facts.wait?.outcome}`);

  it.each([
    ['approved by alice', (jobId: JobId) => driver.signal(jobId, 1)],
    ['timed out: no signal came within 3d', () => driver.pass(3 * DAY_MS)],
    ['cancelled', (jobId: JobId) => driver.cancelJob(jobId)],
  ])('says that a signal is wanted, and after days that the step was %s', (outcome, endWait) => {
    driver.command(subscription);
    const jobId = driver.awaitingApproval(3 * DAY_MS);
    driver.pass(2 * DAY_MS);
    driver.command({ type: 'reviewIncidents', late: [], membersAway: [], membersBack: [], membersRemoved: [] });
    endWait(jobId);
    expect(messages()).toEqual(['began ', `over ${outcome}`]);
  });

  it('is not sent for a step whose signal came early', () => {
    driver.command(subscription);
    const jobId = driver.submitOne(deployment());
    driver.signal(jobId, 1);
    driver.run(jobId, 0);
    expect(messages()).toEqual([]);
  });

  it('needs feature level 10, like wait steps and signals', () => {
    driver = new SignalDriver({}, 9);
    const submission = { type: 'submitJobs', specs: [aSpec(deployment())], idempotencyKey: '' } as const;
    for (const command of [subscription, submission]) {
      expect(driver.command(command)).toMatchObject({ refusal: { code: 'featureLevelTooLow', needed: 10 } });
    }
    expect(driver.signal('any', 0)).toBe('featureLevelTooLow');
  });
});
