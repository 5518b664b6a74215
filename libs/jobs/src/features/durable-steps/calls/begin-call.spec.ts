import type { JobSpec } from '../../../model/records/jobs/job.js';
import { anEnd, anHttpTask, aSpec } from '../../../testing/machine.spec-support.js';
import { aHandlerJob, base64, CallDriver, callWrite, handlerJobs } from './calls.spec-support.js';

const refusal = (text: string) => ({ outcome: 'refused', message: expect.stringContaining(text) as string });

describe('making a call', () => {
  it("a call creates jobs that name their caller, and inherit the caller's principal and source", () => {
    const driver = new CallDriver();
    const source = { submitter: 'bob@web1', file: 'orders.yaml' };
    const submission = { type: 'submitJobs', specs: [aHandlerJob()], idempotencyKey: '', source } as const;
    driver.apply(driver.envelope(submission, { principal: 'bob' }));
    const jobId = driver.machine.oldestReady('default')?.jobId ?? '';

    const children = driver.callAndWait(driver.assign(jobId, 'w'), [aHandlerJob(), aHandlerJob({ delayMs: 50 })]);

    expect(children.map((child) => driver.job(child))).toMatchObject([
      { state: 'ready', principal: 'bob', source, calledBy: { jobId, name: 'parts', index: 0, depth: 1 } },
      { state: 'waiting', principal: 'bob', source, calledBy: { jobId, name: 'parts', index: 1, depth: 1 } },
    ]);
    expect(driver.job(jobId)).toMatchObject({ state: 'waiting', waitReason: 'call' });
  });

  it('a repeated write creates no more jobs, and neither does a later or an outdated attempt', () => {
    const driver = new CallDriver();
    const first = driver.startCaller();
    driver.write(callWrite(first, handlerJobs(2)), callWrite(first, handlerJobs(2)));
    const children = driver.childrenOf(first.jobId);
    driver.finish('w', first, anEnd('failed', { snoozeMs: 0 }));

    expect(driver.call(driver.assign(first.jobId, 'w'), handlerJobs(2)).outcome).toBe('accepted');
    expect(driver.call(first, handlerJobs(2), 'other').outcome).toBe('stale');

    expect(driver.childrenOf(first.jobId)).toEqual(children);
    expect(driver.machine.counts().ready).toBe(2);
  });

  it('a call that is repeated with another number of jobs is refused', () => {
    const driver = new CallDriver();
    const caller = driver.startCaller();
    driver.call(caller, handlerJobs(2));
    expect(driver.call(caller, handlerJobs(3))).toEqual(refusal('has 2 jobs in the job'));
  });

  it('a call of an empty list succeeds at once', () => {
    const driver = new CallDriver();
    const caller = driver.startCaller();
    driver.call(caller, []);
    expect(driver.callOf(caller.jobId)).toMatchObject({ state: 'succeeded', children: [] });
  });

  it.each<[string, JobSpec]>([
    ['of the kind exec', aSpec()],
    ['of the kind http', aSpec({ task: anHttpTask() })],
    ['of the kind workflow', aSpec({ task: { kind: 'workflow', steps: [] } })],
    ['a broadcast', aHandlerJob({ broadcast: true })],
    ['onFailure', aHandlerJob({ onFailure: aHandlerJob() })],
    ['uniqueKey', aHandlerJob({ uniqueKey: 'k' })],
  ])('a call is refused as a whole if one of its jobs is or has: %s', (text, spec) => {
    const driver = new CallDriver();
    const caller = driver.startCaller();
    expect(driver.call(caller, [aHandlerJob(), spec])).toEqual(refusal(text));
    expect(driver.job(caller.jobId).journal).toBeUndefined();
    expect(driver.machine.counts().ready).toBe(0);
  });

  it("a handler can call jobs only in the queues of its worker's token", () => {
    const driver = new CallDriver({}, { token: { tokenId: 't', queues: ['default', 'mail'] } });
    const envelope = { caller: { address: 'host', tokenId: 't', trusted: false } };
    const caller = driver.startCaller();
    const writes = ['payroll', 'mail'].map((queue) => callWrite(caller, [aHandlerJob({ queue })], queue));

    const applied = driver.apply(
      driver.envelope({ type: 'writeJournal', workerId: 'w', incarnation: 1, writes }, envelope),
    );

    expect(applied.replies).toMatchObject([{ results: [refusal('the queue payroll'), { outcome: 'accepted' }] }]);
  });

  it('a job can call at most 1,000 jobs in all of its calls', () => {
    const driver = new CallDriver();
    const caller = driver.startCaller();
    const results = driver.write(
      callWrite(caller, handlerJobs(999), 'first'),
      callWrite(caller, handlerJobs(2), 'second'),
      callWrite(caller, handlerJobs(1), 'third'),
    );
    expect(results).toEqual([{ outcome: 'accepted' }, refusal('called 1001 jobs'), { outcome: 'accepted' }]);
  });

  it('calls can be nested eight levels deep, and no deeper', () => {
    const driver = new CallDriver();
    let attempt = driver.startCaller();
    for (let depth = 1; depth <= 8; depth += 1) {
      const [child = ''] = driver.callAndWait(attempt, handlerJobs(1));
      attempt = driver.assign(child, 'w');
    }
    expect(driver.call(attempt, handlerJobs(1))).toEqual(refusal('more than 8 levels'));
  });

  it('a call whose jobs take more than 4 MiB is refused', () => {
    const driver = new CallDriver();
    const large = aHandlerJob({}, base64('x'.repeat(256 * 1024)));
    expect(driver.call(driver.startCaller(), Array<JobSpec>(17).fill(large))).toEqual(refusal('the limit is 4194304'));
  });

  it('a call is refused if the journal has no room for the outcomes of its jobs', () => {
    const driver = new CallDriver();
    const caller = driver.startCaller();
    const step = { kind: 'step', durationMs: 1, value: 'x'.repeat(60_000), isCaught: false } as const;
    driver.write(...['a', 'b', 'c', 'd'].map((name) => ({ ...caller, entry: { ...step, name } })));

    expect(driver.call(caller, handlerJobs(200))).toEqual(refusal('the limit is 262144'));
    expect(driver.machine.counts().ready).toBe(0);
  });
});
