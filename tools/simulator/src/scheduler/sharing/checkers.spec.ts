import type { JobSpec } from '@synod/jobs';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import { command } from '../clients/command.js';
import { BACKLOG_KEY, NewcomerChecker } from './newcomer-checker.js';
import { StarvationChecker } from './starvation-checker.js';
import { WeightChecker } from './weight-checker.js';
import type { LogChecker } from '../../checkers/log-checker.js';

const ignore = (): void => undefined;

/** Feeds a checker log entries that have only the fields that checkers read. */
class Log {
  timeMs = 0;
  private readonly specs = new Map<string, JobSpec>();

  constructor(private readonly checker: Required<Pick<LogChecker, 'learn'>>) {}

  submit(queue: string, options: Partial<JobSpec> = {}): string {
    const jobId = `j${this.specs.size}`;
    const spec = command(queue, 1, options);
    this.specs.set(jobId, spec);
    this.append({ events: [{ type: 'jobSubmitted', jobId }] });
    return jobId;
  }

  assign(jobId: string, workerId = 'w1'): string {
    this.append({ events: [{ type: 'attemptAssigned', jobId, workerId }] });
    return jobId;
  }

  endAttempt(jobId: string): void {
    this.append({ events: [{ type: 'attemptFinished', jobId }] });
  }

  private append(contents: object): void {
    const { timeMs } = this;
    const entry: Partial<ObservedEntry> = {
      timeMs,
      nowMs: timeMs,
      reigns: 1,
      commands: [],
      specOf: (jobId) => this.specs.get(jobId) as JobSpec,
      ...contents,
    };
    this.checker.learn(entry as ObservedEntry);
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
});
