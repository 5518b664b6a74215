import { MAX_KEPT_SIGNALS } from '../../../model/records/journals/journal-signals.js';
import { anEnd, aSpec } from '../../../testing/machine.spec-support.js';
import { aHandlerJob } from '../calls/calls.spec-support.js';
import { aSignal, HandlerSignalDriver, jsonOfSize } from './handler-signals.spec-support.js';

const HOUR_MS = 3_600_000;
const LARGE = jsonOfSize(60_000);

let driver: HandlerSignalDriver;
beforeEach(() => {
  driver = new HandlerSignalDriver();
});

describe('delivery', () => {
  it('a signal stores its data and sender, and makes the suspended job ready', () => {
    const jobId = driver.waitingJob();
    expect(driver.signal(jobId, { data: '3' })).toBe('delivered');
    expect(driver.job(jobId).state).toBe('ready');
    expect(driver.waitOf(jobId)).toMatchObject({
      state: 'succeeded',
      value: '3',
      signal: { sender: 'anna', data: '' },
    });
  });

  it('a rejection fails the wait with its reason, and the handler runs again', () => {
    const jobId = driver.waitingJob();
    driver.signal(jobId, { rejected: true, reason: 'wrong region' });
    const error = { type: 'SignalRejected', message: 'the signal "approve" was rejected by alice: wrong region' };
    expect(driver.waitOf(jobId)).toMatchObject({ state: 'failed', error });
    expect(driver.job(jobId).state).toBe('ready');
  });

  it('a signal between the write of the wait and the suspension is not lost', () => {
    const attempt = driver.startCaller();
    driver.beginWait(attempt);
    expect(driver.signal(attempt.jobId)).toBe('delivered');
    driver.suspendOnWait(attempt);
    expect(driver.job(attempt.jobId).state).toBe('ready');
  });

  it('a signal after the deadline is too late, even if the timer has not fired yet', () => {
    const jobId = driver.waitingJob(HOUR_MS);
    driver.nowMs += HOUR_MS + 1_000;
    expect(driver.signal(jobId)).toBe('ended');
    expect(driver.waitOf(jobId)?.error?.type).toBe('SignalTimedOut');
    expect(driver.job(jobId).state).toBe('ready');
  });

  it('a second signal is a repetition or a conflict, whether the first is kept or was delivered', () => {
    for (const jobId of [driver.submitOne(aHandlerJob()), driver.waitingJob()]) {
      driver.signal(jobId, { data: '1' });
      const { revision } = driver.job(jobId);
      expect(driver.signal(jobId, { data: '1', sender: 'ben' })).toBe('repeated');
      expect(driver.signal(jobId, { data: '2' })).toBe('conflict');
      expect(driver.signal(jobId, { data: '1', rejected: true })).toBe('conflict');
      expect(driver.job(jobId).revision).toBe(revision);
    }
  });

  it('data that does not fit into the journal is refused, and a signal without data still ends the wait', () => {
    const attempt = driver.startCaller();
    for (const name of ['a', 'b', 'c', 'd']) driver.recordStep(attempt, name, LARGE);
    expect(driver.signal(attempt.jobId, { data: LARGE })).toBe('tooLarge');
    driver.beginWait(attempt);
    expect(driver.signal(attempt.jobId, { data: LARGE })).toBe('tooLarge');
    expect(driver.signal(attempt.jobId)).toBe('delivered');
  });

  it('a job takes no signal under the name of a step, or while it is being cancelled', () => {
    const attempt = driver.startCaller();
    driver.recordStep(attempt, 'charge');
    expect(driver.signal(attempt.jobId, { name: 'charge' })).toBe('nameTaken');
    driver.cancel(attempt.jobId);
    expect(driver.signal(attempt.jobId)).toBe('ended');
  });

  it('a command and an atMostOnce handler take no signal', () => {
    for (const spec of [aSpec(), aHandlerJob({ mode: 'atMostOnce' })]) {
      expect(driver.signal(driver.submitOne(spec))).toBe('jobUnknown');
    }
  });

  it('a retry of a job that waits for a signal is refused with the name of that signal', () => {
    const jobId = driver.waitingJob();
    const reply = driver.command({ type: 'retryJob', jobId, ifRevision: undefined });
    expect(reply).toMatchObject({ refusal: { code: 'jobAwaitsSignal', signalName: 'approve' } });
  });
});

describe('a restored cluster', () => {
  it('a held cluster takes signals, and times out the other waits only after its release', () => {
    const signalled = driver.waitingJob(HOUR_MS);
    const forgotten = driver.waitingJob(HOUR_MS);
    driver.nowMs += 2 * HOUR_MS;
    driver.machine.beginNewGroup(1_000_000, driver.nowMs);
    driver.nowMs += HOUR_MS;
    expect(driver.signal(signalled)).toBe('delivered');
    driver.command({ type: 'release', decidedAtMs: driver.nowMs });
    driver.command({ type: 'advanceTime' });
    expect(driver.waitOf(signalled)?.state).toBe('succeeded');
    expect(driver.waitOf(forgotten)?.error?.type).toBe('SignalTimedOut');
  });
});

describe('early signals', () => {
  it('a signal for a job that has not started ends the wait as soon as it is written', () => {
    const jobId = driver.submitOne(aHandlerJob());
    expect(driver.signal(jobId, { data: '3' })).toBe('kept');
    const attempt = driver.assign(jobId, 'w');
    driver.recordStep(attempt, 'charge');
    driver.beginWait(attempt);
    const entries = [{ name: 'charge' }, { name: 'approve', state: 'succeeded', value: '3' }];
    expect(driver.job(jobId).journal).toMatchObject({ entries, keptSignals: [] });
  });

  it('kept signals take neither the names nor the room of steps', () => {
    const attempt = driver.startCaller();
    const names = ['a', 'b', 'c', 'd'];
    const outcomes = names.map((name) => driver.signal(attempt.jobId, { name, data: LARGE }));
    expect(outcomes).toEqual(['kept', 'kept', 'noRoom', 'noRoom']);
    for (const name of names) expect(driver.recordStep(attempt, name, LARGE)).toBe('accepted');
  });

  it('a kept signal reaches the handler even if steps have filled the journal since', () => {
    const attempt = driver.startCaller();
    driver.signal(attempt.jobId, { data: LARGE });
    for (const name of ['a', 'b', 'c', 'd']) driver.recordStep(attempt, name, LARGE);
    driver.beginWait(attempt);
    expect(driver.waitOf(attempt.jobId)?.value).toBe(LARGE);
  });

  it('prompts and reasons count towards the journal, so that its job still fits into a log entry', () => {
    const attempt = driver.startCaller();
    for (const name of ['a', 'b', 'c', 'd']) driver.recordStep(attempt, name, jsonOfSize(64_500));
    const ask = (name: string, prompt: string) =>
      driver.write({ ...attempt, entry: { kind: 'signal', name, timeoutMs: 0, prompt } })[0]?.outcome;
    expect(ask('first', '€'.repeat(1_000))).toBe('accepted');
    expect(ask('second', '€'.repeat(1_000))).toBe('refused');
    expect(driver.signal(attempt.jobId, { name: 'first', reason: '€'.repeat(500) })).toBe('delivered');
    expect(ask('third', '')).toBe('refused');
  });

  it('the awaited signal is delivered when the job keeps as many others as it may', () => {
    const jobId = driver.waitingJob();
    for (let index = 0; index < MAX_KEPT_SIGNALS; index += 1) driver.signal(jobId, { name: `s${index}` });
    expect(driver.signal(jobId, { name: 'more' })).toBe('noRoom');
    expect(driver.signal(jobId)).toBe('delivered');
  });

  it('a full backlog refuses an early signal, but not an awaited one', () => {
    const jobId = driver.waitingJob();
    driver.command({ type: 'setBacklogBudget', budgetBytes: 1 });
    expect(driver.signal(jobId, { name: 'other' })).toBe('backlogOverBudget');
    expect(driver.signal(jobId, { data: '3' })).toBe('delivered');
  });

  it('a duplicate that replaces a unique job does not inherit the signals that were given to the earlier payload', () => {
    const unique = { uniqueKey: 'order', onDuplicate: 'replace' } as const;
    const jobId = driver.submitOne(aHandlerJob(unique));
    driver.signal(jobId, { data: '1' });
    driver.submitOne(aHandlerJob(unique, 'Mg=='));
    expect(driver.signal(jobId, { data: '2' })).toBe('kept');
  });

  it('the reply to a misspelt signal names the one that the job waits for', () => {
    const jobId = driver.waitingJob();
    expect(driver.command(aSignal(jobId, { name: 'aprove' }))).toMatchObject({ outcome: 'kept', waitsFor: 'approve' });
    expect(driver.job(jobId).waitReason).toBe('signal');
  });
});

describe('approvals', () => {
  it('the filter lists the jobs that wait for a signal, also after a restart, until their waits end', () => {
    const signalled = driver.waitingJob();
    const cancelled = driver.waitingJob();
    const left = driver.waitingJob();
    driver.submitOne(aHandlerJob({ delayMs: HOUR_MS }));
    expect(driver.awaiting(driver.restarted())).toEqual([left, cancelled, signalled]);
    driver.signal(signalled);
    driver.cancel(cancelled);
    expect(driver.awaiting()).toEqual([left]);
  });

  it.each<[string, (jobId: string) => unknown]>([
    ['approved by alice', (jobId) => driver.signal(jobId)],
    ['cancelled', (jobId) => driver.cancel(jobId)],
    ['timed out', () => driver.apply(driver.envelope({ type: 'advanceTime' }))],
  ])('an alert begins with the suspension, and ends with the outcome "%s"', (outcome, endWait) => {
    const notification = { to: ['mailto:ops'], on: ['signal'], queue: '', schedule: '', labels: {} } as const;
    driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: false });
    const jobId = driver.waitingJob(HOUR_MS);
    if (outcome === 'timed out') driver.nowMs += 2 * HOUR_MS;
    endWait(jobId);
    const subject = { id: `${jobId}.approve` };
    expect(driver.machine.notifications.outbox()).toMatchObject([
      { phase: 'began', incident: { subject, facts: { wait: { prompt: 'Ship it?', signalName: 'approve' } } } },
      { phase: 'over', incident: { subject, facts: { wait: { outcome } } } },
    ]);
  });
});

describe('idempotency keys', () => {
  it.each([{}, { fresh: true }] as const)('a repeated rejection does not reach the retry %j of its job', (cut) => {
    const jobId = driver.waitingJob();
    driver.signal(jobId, { rejected: true, key: 'k' });
    driver.run([jobId], anEnd('failed'));
    driver.command({ type: 'retryJob', jobId, ifRevision: undefined, ...cut });
    expect(driver.signal(jobId, { rejected: true, key: 'k' })).toBe('repeated');
    expect(driver.signal(jobId, { key: 'other' })).toBe('kept');
  });
});
