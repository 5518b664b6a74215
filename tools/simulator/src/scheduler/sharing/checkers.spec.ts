import type { JobSpec } from '@synod/jobs';
import { RETRY_AFTER_MS, throttledRequest } from '../workers/requests.js';
import type { LearnedEntry, Workload } from '../workload.js';
import { CapChecker } from '../../checkers/limits/caps.js';
import { command } from '../clients/command.js';
import { KeyRateChecker } from './key-rate-checker.js';
import { BACKLOG_KEY, NewcomerChecker } from './newcomer-checker.js';
import { SnoozeChecker } from './snooze-checker.js';
import { StarvationChecker } from './starvation-checker.js';
import { UniqueChecker } from '../../checkers/keys/unique-jobs.js';
import { WeightChecker } from './weight-checker.js';

const ignore = (): void => undefined;

/** Feeds a checker log entries that have only the fields that checkers read. */
class Log {
  timeMs = 0;
  private readonly specs = new Map<string, JobSpec>();

  constructor(private readonly checker: Pick<Workload, 'learn'>) {}

  submit(queue: string, options: Partial<JobSpec> = {}): string {
    const jobId = `j${this.specs.size}`;
    const spec = command(queue, 1, options);
    this.specs.set(jobId, spec);
    this.append({
      envelopes: [{ body: { type: 'submitJobs', specs: [spec] } }],
      replies: [{ type: 'jobsSubmitted', jobIds: [jobId] }],
      events: [{ type: 'jobSubmitted', jobId }],
    });
    return jobId;
  }

  assign(jobId: string, workerId = 'w1'): string {
    this.append({ events: [{ type: 'attemptAssigned', jobId, workerId }] });
    return jobId;
  }

  endAttempt(jobId: string, outcome = 'succeeded'): void {
    this.append({ events: [{ type: 'attemptFinished', jobId, end: { outcome } }] });
  }

  private append(contents: object): void {
    const { timeMs } = this;
    const entry: Partial<LearnedEntry> = {
      timeMs,
      earliestMs: timeMs,
      nowMs: timeMs,
      reigns: 1,
      envelopes: [],
      isNew: [true],
      specOf: (jobId) => this.specs.get(jobId) as JobSpec,
      ...contents,
    };
    this.checker.learn(entry as LearnedEntry);
  }
}

describe('the checkers for sharing a cluster notice', () => {
  it.each([
    { kind: 'queue', queue: 'other', allowed: 0 },
    { kind: 'key', queue: 'heavy', allowed: 1 },
  ])('a backlog that passes the job of another $kind', ({ kind, queue, allowed }) => {
    const log = new Log(new NewcomerChecker({ slots: 2, minBacklog: 0 }, ignore));
    const start = () => log.assign(log.submit('heavy', { limitKey: BACKLOG_KEY }));
    start();
    const second = start();
    log.submit(queue);
    log.endAttempt(second);
    for (let passed = 0; passed < allowed; passed += 1) log.endAttempt(start());
    expect(start).toThrow(`the job of another ${kind} gets one of the next free slots`);
  });

  it('shares that are more than 5 % off', () => {
    const compareWithTen = (heavySlots: number): void => {
      const checker = new WeightChecker(ignore);
      const log = new Log(checker);
      for (let slot = 0; slot < heavySlots; slot += 1) log.assign(log.submit('heavy'));
      for (let slot = 0; slot < 9; slot += 1) log.assign(log.submit('light'));
      while (!checker.hasEnoughStarts) log.endAttempt(log.assign(log.submit('light')));
      checker.compare();
    };
    for (const slots of [29, 31]) expect(() => compareWithTen(slots)).not.toThrow();
    for (const slots of [28, 32]) expect(() => compareWithTen(slots)).toThrow('queues share the workers by weight');
  });

  it('small jobs that keep refilling every worker', () => {
    const log = new Log(new StarvationChecker(2, ignore));
    const refill = (workerId: string) => log.assign(log.submit('small'), workerId);
    log.submit('large');
    log.timeMs = 3_001;
    for (const workerId of ['w1', 'w2', 'w1', 'w2', 'w1', 'w1', 'w1']) refill(workerId);
    expect(() => refill('w2')).toThrow('small jobs do not starve a large job');
  });

  it('a key that starts a job a millisecond early', () => {
    const log = new Log(new KeyRateChecker('q', { tokens: 1, perMs: 100, burst: 2 }, ignore));
    const startAt = (timeMs: number): void => {
      log.timeMs = timeMs;
      log.assign(log.submit('q', { limitKey: 'a' }));
    };
    for (const timeMs of [0, 0, 100]) startAt(timeMs);
    expect(() => startAt(199)).toThrow('no key exceeds its rate');
  });

  it('a second job of a unique key that never started, or that started', () => {
    const log = new Log(new UniqueChecker(ignore));
    const submit = () => log.submit('q', { uniqueKey: 'a' });
    log.endAttempt(log.assign(submit()), 'lost');
    const pending = submit();
    expect(submit).toThrow('no unique key has two jobs that never started');
    expect(() => log.assign(pending)).toThrow('no unique key has two started jobs');
  });

  it('a snooze that ends early, or counts as a failure', () => {
    const log = new Log(new SnoozeChecker(ignore));
    const jobId = log.assign(log.submit('q', { task: throttledRequest(1) }));
    log.endAttempt(jobId, 'snoozed');
    log.timeMs = RETRY_AFTER_MS - 1;
    expect(() => log.assign(jobId)).toThrow('a snooze lasts its time');
    expect(() => log.endAttempt(jobId, 'failed')).toThrow('a snooze uses up no try');
  });

  it('one job more than maxUnfinished', () => {
    const log = new Log(new CapChecker('q', 2, ignore));
    for (const queue of ['q', 'other', 'q']) log.submit(queue);
    expect(() => log.submit('q')).toThrow('no queue exceeds its maxUnfinished');
  });
});
