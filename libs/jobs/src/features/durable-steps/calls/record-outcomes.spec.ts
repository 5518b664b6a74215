import { journalBytes, MAX_JOURNAL_BYTES } from '../../../model/records/journals/journal-sizes.js';
import { lacksSecretResults } from '../../../model/records/secrets/secret-results.js';
import { jobWithoutSecrets, SECRET_MASK, SECRET_MASK_BASE64 } from '../../../model/records/secrets/secrets.js';
import { anEnd } from '../../../testing/machine.spec-support.js';
import { aHandlerJob, base64, CallDriver, handlerJobs, returning } from './calls.spec-support.js';

const DECLINED = anEnd('failed', { errorType: 'Declined', message: 'the card was declined' });

function waitingCaller(specs = handlerJobs(2)) {
  const driver = new CallDriver();
  const attempt = driver.startCaller();
  const children = driver.callAndWait(attempt, specs);
  const [first = '', second = ''] = children;
  return { driver, callerId: attempt.jobId, children, first, second };
}

describe('the outcomes of called jobs', () => {
  it('a caller wakes when its last job has finished, with the results in the order of the call', () => {
    const { driver, callerId, first, second } = waitingCaller();

    driver.run([second], returning('"b"'));
    expect(driver.job(callerId).state).toBe('waiting');
    driver.run([first], returning('"a"'));

    expect(driver.job(callerId).state).toBe('ready');
    expect(driver.callOf(callerId)).toMatchObject({
      state: 'succeeded',
      children: [{ result: base64('"a"') }, { result: base64('"b"') }],
    });
  });

  it('a caller whose jobs finish before it is suspended is ready at once', () => {
    const driver = new CallDriver();
    const attempt = driver.startCaller();
    driver.call(attempt, handlerJobs(1));
    driver.run(driver.childrenOf(attempt.jobId));
    driver.suspend(attempt);
    expect(driver.job(attempt.jobId).state).toBe('ready');
  });

  it('a call fails after all its jobs have ended, and says which failed, expired, was cancelled or was lost', () => {
    const { driver, callerId, children, first, second } = waitingCaller([
      ...handlerJobs(2),
      aHandlerJob({ maxLostAttempts: 1 }),
      aHandlerJob({ scheduleToStartTimeoutMs: 1_000 }),
    ]);
    driver.run([first], DECLINED);
    driver.cancel(second);
    driver.command({ type: 'loseAttempts', attempts: [driver.assign(children[2] ?? '', 'w')], reason: 'unheard' });
    expect(driver.job(callerId).state).toBe('waiting');

    driver.nowMs += 1_000;
    driver.command({ type: 'advanceTime' });

    expect(driver.job(callerId).state).toBe('ready');
    expect(driver.callOf(callerId)).toMatchObject({
      state: 'failed',
      error: {
        type: 'CallFailed',
        message: `the call "parts" failed in 4 of its 4 jobs: job ${first} failed: the card was declined`,
      },
      children: [
        { state: 'failed', error: { type: 'Declined', message: 'the card was declined' } },
        { state: 'cancelled', error: { type: 'cancelled', message: 'not needed' } },
        { state: 'failed', error: { type: 'lost' } },
        { state: 'expired', error: { type: 'expired' } },
      ],
    });
  });

  it('a failed attempt of a called job that has tries left changes nothing in its caller', () => {
    const retry = { maxAttempts: 2, backoff: 'fixed', initialMs: 0, maxMs: 0, jitterPercent: 0 } as const;
    const spec = aHandlerJob({ retry: { ...retry, notRetriedErrors: [], notRetriedExitCodes: [] } });
    const { driver, callerId, first } = waitingCaller([spec]);
    const before = driver.job(callerId);
    driver.run([first], DECLINED);
    expect(driver.job(callerId)).toEqual(before);
  });

  it('a called job that is retried by hand or deleted after its result was recorded changes nothing in its caller', () => {
    const { driver, callerId, first } = waitingCaller();
    driver.run([first], returning('7'));
    const before = driver.job(callerId);

    driver.retry(first);
    driver.run([first]);
    const { revision } = driver.job(first);
    const deletion = { jobId: first, revision, queues: ['default'], childCount: 0, ancestorIds: [], related: [] };

    expect(driver.command({ type: 'deleteJob', ...deletion })).toEqual({ type: 'jobDeleted' });
    expect(driver.job(callerId)).toEqual(before);
  });

  it('the results of 1,000 jobs fit at 200 bytes each, and one report changes the caller once', () => {
    const { driver, callerId, children } = waitingCaller(handlerJobs(1_000));
    const { revision } = driver.job(callerId);

    driver.run(children.slice(1), returning('x'.repeat(200)));
    expect(driver.job(callerId).revision).toBe(revision + 1);
    driver.run(children.slice(0, 1), returning('x'.repeat(200)));

    expect(driver.callOf(callerId)?.state).toBe('succeeded');
  });

  it('a result that the journal has no room for fails the call with a clear error', () => {
    const { driver, callerId, children } = waitingCaller(handlerJobs(5));

    driver.run(children, returning('x'.repeat(60_000)));

    const call = driver.callOf(callerId);
    expect(call?.children?.map(({ error }) => error?.type)).toEqual([...Array<undefined>(4), 'ResultTooLarge']);
    expect(call?.error?.message).toContain("succeeded, but its result of 60000 bytes doesn't fit");
  });

  it('long errors of many jobs are cut between characters, and leave room in the journal for later steps', () => {
    const { driver, callerId, children } = waitingCaller(handlerJobs(200));

    driver.run(children, anEnd('failed', { errorType: 'Ä'.repeat(128), message: '😀'.repeat(1_000) }));

    expect(driver.callOf(callerId)?.children?.[199]?.error?.message).toMatch(/^(😀)+\.\.\.(😀)+$/u);
    expect(journalBytes(driver.job(callerId).journal)).toBeLessThan(MAX_JOURNAL_BYTES / 4);
  });

  it('the error of a call keeps its root cause through eight levels of calls', () => {
    const driver = new CallDriver();
    const callers: string[] = [];
    let jobId = driver.submitOne(aHandlerJob());
    for (let level = 0; level < 8; level += 1) {
      callers.unshift(jobId);
      [jobId = ''] = driver.callAndWait(driver.assign(jobId, 'w'), handlerJobs(1));
    }

    driver.run([jobId], DECLINED);
    let message = '';
    for (const callerId of callers) {
      message = driver.callOf(callerId)?.error?.message ?? '';
      driver.run([callerId], anEnd('failed', { errorType: 'CallFailed', message }));
    }

    expect(message).toMatch(
      new RegExp(`^the call "parts" failed.+\\.{3}.+job ${jobId} failed: the card was declined$`),
    );
  });

  it("the outcomes of jobs with secret payloads are kept for the caller's handler, and hidden from users", () => {
    const secret = aHandlerJob({ task: { kind: 'handler', handler: 'work', payload: 'aGk=', secretPayload: true } });
    const { driver, callerId, children, first } = waitingCaller([secret, secret, aHandlerJob()]);
    driver.run([first], DECLINED);
    driver.run(children.slice(1), returning('42'));

    const { journal } = driver.job(callerId);
    const shown = jobWithoutSecrets(driver.job(callerId)).journal;

    expect(journal?.entries[0]?.children?.[1]?.result).toBe(base64('42'));
    expect(shown?.entries[0]?.children).toMatchObject([
      { error: { type: 'Declined', message: SECRET_MASK } },
      { result: SECRET_MASK_BASE64 },
      { result: base64('42') },
    ]);
    expect(JSON.stringify(shown)).not.toContain('was declined');
    expect([journal, shown].map(lacksSecretResults)).toEqual([false, true]);
  });

  it("a called job's failure raises no alert, and its caller's failure does", () => {
    const { driver, callerId, first } = waitingCaller(handlerJobs(1));
    const notification = { to: ['mailto:a'], on: ['failed'], queue: '', schedule: '', labels: {} } as const;
    driver.command({ type: 'setNotification', name: 'ops', notification, keepsKey: true });

    driver.run([first], DECLINED);
    expect(driver.machine.notifications.incidents()).toEqual([]);
    driver.run([callerId], DECLINED);

    expect(driver.machine.notifications.incidents()).toMatchObject([{ facts: { job: { jobId: callerId } } }]);
  });
});
