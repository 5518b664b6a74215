import type { ChangeJob } from '../../model/commands/commands.js';
import { anEnd } from '../../testing/machine.spec-support.js';
import { aHandlerJob, base64 } from '../durable-steps/calls/calls.spec-support.js';
import { RetryDriver } from '../durable-steps/retry/journal-retry.spec-support.js';

const CHANGE = { type: 'changeJob', ifRevision: undefined, priority: undefined, queue: undefined } as const;
const OUTPUT = { stdoutTail: base64('private\n'), stderrTail: base64('stack\n'), progressValue: '7' };
const kept = [{ attempt: 1, stdout: base64('kept\n'), stderr: '' }];

let driver: RetryDriver;

beforeEach(() => {
  driver = new RetryDriver();
});

function clear(jobId: string, others: Partial<ChangeJob> = {}) {
  return driver.command({ ...CHANGE, jobId, clearOutput: { kept }, ...others });
}

function finish(outcome: 'failed' | 'succeeded') {
  const attempt = driver.startCaller();
  driver.report('w', attempt, { end: anEnd(outcome, OUTPUT) });
  return driver.job(attempt.jobId);
}

function expectCleared(jobId: string, state: string): void {
  expect(driver.restarted().job(jobId)).toMatchObject({
    state,
    attempts: [{ outputCleared: true, end: { stdoutTail: base64('kept\n'), stderrTail: '', progressValue: '7' } }],
  });
}

it.each(['failed', 'succeeded'] as const)(
  'a job that has %s loses all but its kept output, also in a retry',
  (state) => {
    const ended = finish(state);
    clear(ended.jobId, { ended });
    expectCleared(ended.jobId, state);
    driver.retry(ended.jobId);
    expectCleared(ended.jobId, 'ready');
    clear(ended.jobId);
    expectCleared(ended.jobId, 'ready');
  },
);

it('a concurrent change of the payload does not bring cleared output back', () => {
  const ended = finish('succeeded');
  const { jobId } = ended;
  clear(jobId, { ended });
  driver.command({ ...CHANGE, jobId, correction: { payload: base64('{}') }, ended });
  expectCleared(jobId, 'succeeded');
});

it('a running attempt keeps its output', () => {
  const { jobId } = driver.startCaller();
  expect(clear(jobId)).toMatchObject({ type: 'jobChanged' });
  expect(driver.job(jobId).attempts[0]?.outputCleared).toBeUndefined();
});

it('a job that has changed since it was read is not cleared', () => {
  const jobId = driver.submitOne(aHandlerJob());
  expect(clear(jobId, { ifRevision: 99 })).toMatchObject({ refusal: { code: 'revisionMismatch' } });
});
