import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import type { AttemptEnd, Command, JobId, JobSpec } from '@synod/jobs';
import { VirtualClock } from '@synod/testkit';
import { JobChanges } from '../../kernel/state/job-changes.js';
import { anEnd, aSpec, aWorker, TestState } from '../../testing/basics.spec-support.js';
import { MAX_LONE_JOBS, ReportUrgency } from './report-urgency.js';

const PROPOSED_WORKER = { workerId: 'w1', workerIncarnation: 1 };

class TestReports {
  readonly state = new TestState();
  readonly jobChanges = new JobChanges(new VirtualClock());
  sends = 0;
  readonly urgency = new ReportUrgency({
    coordinatorId: 'c1',
    view: this.state.machine,
    jobChanges: this.jobChanges,
    sendWaiting: () => (this.sends += 1),
  });

  constructor() {
    this.state.apply({ type: 'setFeatureLevel', level: MAX_FEATURE_LEVEL });
    this.state.apply({ type: 'openAgentSession', worker: aWorker('w1', { capacity: 1_000 }), held: [] });
  }

  /** Submits a lone job through the given coordinator. It is assigned at once if the worker can run it. */
  submit(changes: Partial<JobSpec> = {}, nodeId = 'c1'): JobId {
    const body: Command = {
      type: 'submitJobs',
      specs: [aSpec(changes)],
      idempotencyKey: '',
      proposedWorker: PROPOSED_WORKER,
    };
    const applied = this.state.applyFrom(nodeId, body);
    this.urgency.applied(applied, [{ body, origin: { nodeId, incarnation: 1, sequence: 1, acknowledgedBelow: 1 } }]);
    const [reply] = applied.replies;
    if (reply?.type !== 'jobsSubmitted') throw new Error('the job was refused');
    return reply.jobIds[0] as JobId;
  }

  /** Whether a report of this end may wait for each of the jobs. Without an end, it reports their starts. */
  mayWait(end: AttemptEnd | undefined, ...jobIds: readonly JobId[]): boolean {
    const reports = jobIds.map((jobId) => ({ ...this.state.refOf(jobId), startedAtMs: 1, finishedAtMs: 2, end }));
    return this.urgency.mayWait({ type: 'reportAttempts', workerId: 'w1', incarnation: 1, reports });
  }
}

describe('waiting for the next log entry', () => {
  let test: TestReports;
  beforeEach(() => (test = new TestReports()));

  it('is for the start of any job, and for the success of a lone job', () => {
    expect(test.mayWait(undefined, test.submit({ limitKey: 'a' }, 'c2'))).toBe(true);
    expect(test.mayWait(anEnd(), test.submit())).toBe(true);
  });

  it('is not for a failure, or for a command that is not a report', () => {
    expect(test.mayWait(anEnd({ outcome: 'failed' }), test.submit())).toBe(false);
    expect(test.urgency.mayWait({ type: 'closeWorker', workerId: 'w1', incarnation: 1, cause: 'left' })).toBe(false);
  });

  it('is not for the end of a job whose caller may be waiting at another coordinator', () => {
    expect(test.mayWait(anEnd(), test.submit(), test.submit({}, 'c2'))).toBe(false);
  });

  it.each([{ limitKey: 'a' }, { uniqueKey: 'a' }])('is not for the end of a job that holds the key %j', (key) => {
    expect(test.mayWait(anEnd(), test.submit(key))).toBe(false);
  });

  it('ends when a caller starts to wait for the job', () => {
    const jobId = test.submit();
    void test.jobChanges.next(jobId, new AbortController().signal, 1_000);
    expect([test.sends, test.mayWait(anEnd(), jobId)]).toEqual([1, false]);
  });

  it('ends when a job is ready', () => {
    const jobId = test.submit();
    expect(test.mayWait(anEnd(), jobId)).toBe(true);
    test.submit({ workerLabels: { zone: 'a' } }, 'c2');
    expect([test.sends, test.mayWait(anEnd(), jobId)]).toEqual([1, false]);
  });

  it('goes on for a start while jobs are ready, because a start frees nothing', () => {
    const jobId = test.submit();
    test.submit({ workerLabels: { zone: 'a' } });
    expect([test.sends, test.mayWait(undefined, jobId)]).toEqual([0, true]);
  });

  it('is only for the newest lone jobs', () => {
    const [oldest = '', ...newer] = Array.from({ length: MAX_LONE_JOBS + 1 }, () => test.submit());
    expect([test.mayWait(anEnd(), oldest), test.mayWait(anEnd(), ...newer)]).toEqual([false, true]);
  });
});
