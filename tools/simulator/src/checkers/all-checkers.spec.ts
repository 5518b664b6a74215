import { workerDescriptionFromHello } from '@synod/contracts';
import { COMMAND_VERSION, createJobsStateMachine, MAX_FEATURE_LEVEL, NO_QUEUE_SETTINGS } from '@synod/jobs';
import type { AttemptEnd, Command, CommandReply, JobSpec, QueueSettings, ScheduleSpec } from '@synod/jobs';
import { FAILURE, SUCCESS } from '../fuzzer/cluster/assignments.js';
import { received } from '../fuzzer/cluster/rpcs.js';
import { capableWorker, START_MS } from '../fuzzer/world.js';
import { command } from '../scheduler/clients/command.js';
import { LogObserver } from './log-observer.js';

const QUEUE = 'default';
const WORKER = { workerId: 'w1', incarnation: 1 };

/** A real state machine with one worker. The checkers can be shown another command than it applies, which imitates a bug. */
class Log {
  timeMs = START_MS;
  private readonly machine = createJobsStateMachine();
  private readonly observer = new LogObserver({}, () => undefined);

  constructor() {
    const worker = workerDescriptionFromHello(received('Hello', { ...capableWorker(WORKER.workerId), ...WORKER }));
    this.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    this.apply({ type: 'openAgentSession', worker, held: [] });
  }

  apply(applied: Command, shown = applied): CommandReply {
    const { machine, timeMs } = this;
    const slot = machine.appliedSlot + 1;
    const origin = { nodeId: 'c1', incarnation: 1, sequence: slot, acknowledgedBelow: slot };
    const envelope = { groupId: 0, version: COMMAND_VERSION, stampMs: timeMs, principal: '', traceContext: '', origin };
    const measured = machine.measureWork(slot, [{ ...envelope, body: applied }]);
    this.observer.observe([{ ...envelope, body: shown }], measured, { view: machine, nowMs: timeMs, reigns: 0 });
    return measured.applied.replies[0] as CommandReply;
  }

  setQueue(applied: Partial<QueueSettings>, shown = applied): void {
    const set = (settings: Partial<QueueSettings>): Command => ({
      type: 'setQueue',
      queue: QUEUE,
      settings: { ...NO_QUEUE_SETTINGS, ...settings },
      ifRevision: undefined,
    });
    this.apply(set(applied), set(shown));
  }

  submit(applied: Partial<JobSpec> = {}, shown = applied): string {
    const submission = (options: Partial<JobSpec>): Command => ({
      type: 'submitJobs',
      specs: [command(QUEUE, 1, options)],
      idempotencyKey: '',
    });
    const reply = this.apply(submission(applied), submission(shown));
    return reply.type === 'jobsSubmitted' ? (reply.jobIds[0] as string) : '';
  }

  assign(jobId: string): string {
    const { workerId, incarnation } = WORKER;
    const jobRevision = this.machine.job(jobId)?.revision ?? 0;
    this.apply({ type: 'assignJobs', assignments: [{ jobId, jobRevision, workerId, workerIncarnation: incarnation }] });
    return jobId;
  }

  end(jobId: string, end: AttemptEnd): void {
    const reports = this.machine
      .activeAttempts(WORKER.workerId)
      .filter((active) => active.jobId === jobId)
      .map(({ attempt, fencingToken }) => ({ jobId, attempt, fencingToken, startedAtMs: 1, finishedAtMs: 1, end }));
    this.apply({ type: 'reportAttempts', ...WORKER, reports });
  }

  setSchedule(applied: ScheduleSpec['overlap'], shown: ScheduleSpec['overlap']): void {
    const timing = '{"everyMs":1000,"offsetMs":0}';
    const set = (overlap: ScheduleSpec['overlap']) => {
      const spec = { timing, overlap, catchUp: 'all', catchUpWindowMs: 0, jitterMs: 0, job: command(QUEUE, 1) };
      return { type: 'setSchedule', scheduleId: 's', spec, paused: false } as Command;
    };
    this.apply(set(applied), set(shown));
  }

  trigger(): string {
    const reply = this.apply({ type: 'triggerSchedule', scheduleId: 's' });
    return reply.type === 'scheduleTriggered' ? (reply.jobId ?? '') : '';
  }
}

function retries(maxAttempts: number): Partial<JobSpec> {
  const backOff = { backoff: 'exponential', initialMs: 0, maxMs: 0, jitterPercent: 0 } as const;
  return { retry: { maxAttempts, ...backOff, notRetriedExitCodes: [], notRetriedErrors: [] } };
}

describe('the checkers of the log notice', () => {
  it('one job more than a key may run', () => {
    const log = new Log();
    const start = (limitKey: string) => log.assign(log.submit({ limitKey }));
    log.setQueue({ maxRunningPerKey: 2 }, { maxRunningPerKey: 1 });
    log.end(start('a'), SUCCESS);
    start('a');
    start('b');
    expect(() => start('a')).toThrow('no job starts beyond a count');
  });

  it('a key that starts a job a millisecond early', () => {
    const log = new Log();
    const startAt = (elapsedMs: number) => {
      log.timeMs = START_MS + elapsedMs;
      log.assign(log.submit({ limitKey: 'a' }));
    };
    log.setQueue({}, { ratePerKey: { tokens: 1, perMs: 100, burst: 2 } });
    for (const elapsedMs of [0, 0, 100]) startAt(elapsedMs);
    expect(() => startAt(199)).toThrow('no rate is exceeded');
  });

  it('one job more than maxUnfinished', () => {
    const log = new Log();
    log.setQueue({}, { maxUnfinished: 2 });
    for (const queue of [QUEUE, 'other', QUEUE]) log.submit({ queue });
    expect(() => log.submit()).toThrow('no submission exceeds maxUnfinished');
  });

  it('a queue that refuses a job that fits', () => {
    const log = new Log();
    log.setQueue({ maxUnfinished: 1 }, { maxUnfinished: 2 });
    log.submit();
    expect(() => log.submit()).toThrow('a queue refuses only what does not fit');
  });

  it('a second job of a unique key that never started', () => {
    const log = new Log();
    const submit = () => log.submit({}, { uniqueKey: 'a' });
    log.assign(submit());
    submit();
    expect(submit).toThrow('no unique key has two jobs that never started');
  });

  it('a second job of a unique key that starts', () => {
    const log = new Log();
    const start = () => log.assign(log.submit({}, { uniqueKey: 'a' }));
    start();
    expect(start).toThrow('no unique key has two started jobs');
  });

  it('a job that starts before its delay is over', () => {
    const log = new Log();
    const jobId = log.submit({}, { delayMs: 100 });
    log.timeMs += 99;
    expect(() => log.assign(jobId)).toThrow('no job starts before its time');
  });

  it('a job that gets a try too many', () => {
    const log = new Log();
    const jobId = log.submit(retries(3), retries(2));
    log.end(log.assign(jobId), FAILURE);
    expect(() => log.end(log.assign(jobId), FAILURE)).toThrow('no job fails more often than it may');
  });

  it('two runs of a schedule that overlap against its policy', () => {
    const log = new Log();
    log.setSchedule('allowAll', 'bufferAll');
    log.assign(log.trigger());
    expect(() => log.assign(log.trigger())).toThrow('runs overlap only as far as a user has asked for it');
  });
});
