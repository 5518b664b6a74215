import { jobToWire, summaryOf } from '@synod/contracts';
import { PAYLOAD_MAX_BYTES } from '@synod/wire';
import { readyForMs } from '../stats/job-times.js';
import { endOf, reports } from './agent-session.spec-support.js';
import { running, STEP } from './journal-session.spec-support.js';

const features = ['journals', 'journalsV2'];
const RECEIVE = { name: 'next', receive: {} };
const FAILED_TRY = { name: 'charge', step: { error: { type: 'Busy' }, tries: 1, retryInMs: 5_000 } };
const MESSAGE = { type: 'sendMessage', topic: 'add', data: '1', idempotencyKey: '' } as const;

type Running = Awaited<ReturnType<typeof running>>;

async function endAttempt({ session, coordinator, jobId, applyAll }: Running, end: object): Promise<void> {
  await applyAll();
  await session.receive(reports(1, [endOf(coordinator.state, jobId, { outcome: 'ATTEMPT_STATE_FAILED', ...end })]));
  await applyAll();
}

it('an assignment has journal version 2 only if the worker supports it', async () => {
  const runs = [await running({ features }), await running()];
  expect(runs.map((run) => run.lastAssignment()?.journalVersion)).toEqual([2, undefined]);
});

it('a receive is answered with one message by default, and a failed try with its stored entry', async () => {
  const { coordinator, jobId, send, applyAll, answers } = await running({ features });
  for (const data of ['1', '2']) coordinator.apply({ ...MESSAGE, jobId, data });
  await send(RECEIVE, FAILED_TRY);
  await applyAll();
  expect(answers()).toMatchObject([
    { entry: { messages: [{ topic: 'add', data: '1' }] } },
    { entry: { state: 'JOURNAL_ENTRY_STATE_WAITING', tries: 1, untilMs: 5_001, error: { type: 'Busy' } } },
  ]);
});

it('the fingerprints of called jobs reach the worker, and no user', async () => {
  const { send, applyAll, answers, job } = await running({ features });
  await send({ name: 'label', call: { specs: [{ handler: { handler: 'noop' } }], fingerprints: ['a1.b2'] } });
  await applyAll();
  expect(answers()).toMatchObject([{ entry: { children: [{ fingerprint: 'a1.b2' }] } }]);
  expect(JSON.stringify(jobToWire(job()))).not.toContain('a1.b2');
});

it('the assignment after a restart has the new payload, another scope and no entries', async () => {
  const run = await running({ features });
  const scope = run.lastAssignment()?.journalScope;
  const payload = Buffer.from('2');
  await run.send(STEP);
  await endAttempt(run, { restart: { payload } });
  run.coordinator.assign(run.jobId);
  expect(run.lastAssignment()).toMatchObject({ attempt: 2, spec: { handler: { payload } }, journal: [] });
  expect(run.lastAssignment()?.journalScope).not.toBe(scope);
  expect(jobToWire(summaryOf(run.job())).journal).toMatchObject({ restarts: 1 });
});

it('a restart with too large a payload fails the attempt without ending the session', async () => {
  const run = await running({ features });
  await endAttempt(run, { restart: { payload: Buffer.alloc(PAYLOAD_MAX_BYTES + 1) } });
  expect(run.job().attempts).toMatchObject([
    { state: 'failed', end: { message: expect.stringContaining('payload of the restart') as string } },
  ]);
  expect(run.session.isOpen).toBe(true);
});

it('an attempt that cleans up is marked as such, and only a forced cancellation stops it', async () => {
  const run = await running({ features, spec: { cleanUpTimeoutMs: 60_000 } });
  const { coordinator, jobId, stream } = run;
  const cancel = { type: 'cancelJob', jobId, reason: '' } as const;
  const cancellations = () => stream.written.flatMap((response) => response.cancellations ?? []);
  await run.send(RECEIVE);
  await endAttempt(run, { suspendedOn: 'next' });
  coordinator.apply(cancel);
  coordinator.assign(jobId);
  expect(run.lastAssignment()).toMatchObject({ cleansUp: true, assignedAtMs: 1, journal: [{ cancelled: true }] });
  expect(jobToWire(summaryOf(run.job())).cleanUp).toEqual({ state: 'CLEAN_UP_STATE_RUNNING', deadlineMs: 60_001 });
  coordinator.apply(cancel);
  expect(cancellations()).toEqual([]);
  coordinator.apply({ ...cancel, force: true });
  expect(cancellations()).toMatchObject([{ withoutGrace: [{ jobId, attempt: 2 }] }]);
});

it.each([RECEIVE, FAILED_TRY])('the time suspended on $name does not count as waiting for a worker', async (write) => {
  const run = await running({ features });
  const { coordinator, jobId } = run;
  await run.send(write);
  await endAttempt(run, { suspendedOn: write.name });
  coordinator.state.nowMs = 5_001;
  coordinator.apply({ ...MESSAGE, jobId });
  coordinator.apply({ type: 'advanceTime' });
  expect([run.job().state, readyForMs(run.job(), 5_101)]).toEqual(['ready', 100]);
});
