import { featureLabels } from '@synod/jobs';
import type { Command, JobId, ValueRef } from '@synod/jobs';
import { RESULT_MAX_BYTES } from '@synod/wire';
import { aWorker } from '../../testing/basics.spec-support.js';
import { running } from './journal-session.spec-support.js';

const VALUE: ValueRef = { sha256: 'a'.repeat(64), sizeBytes: 1_000_000 };
const NEW = ['journals', 'journalsV2', 'values'];
const OLD = ['journals'];
const SET_STORE: Command = {
  type: 'setValueStore',
  marker: 'm',
  available: true,
  budgetBytes: 2 ** 30,
  keepForMs: 60_000,
  folder: 'a',
};

type Running = Awaited<ReturnType<typeof running>>;

const callOf = (count: number) => ({
  name: 'parts',
  call: { specs: Array.from({ length: count }, () => ({ handler: { handler: 'noop' } })), isList: true },
});

/** Gives the cluster a store, and has the running job call others. Returns the first of them. */
async function call({ coordinator, send, applyAll, job }: Running, count: number): Promise<JobId> {
  coordinator.apply(SET_STORE);
  await send(callOf(count));
  await applyAll();
  return job().journal?.entries[0]?.children?.[0]?.jobId ?? '';
}

it('an assignment offers the value store only if the cluster has one and the worker has the feature', async () => {
  const offers = [];
  for (const features of [NEW, OLD]) {
    const run = await running({ features });
    offers.push(run.lastAssignment()?.values);
    run.coordinator.assign(await call(run, 1));
    offers.push(run.lastAssignment()?.values);
  }
  expect(offers).toEqual([undefined, true, undefined, undefined]);
});

it('a called job gets a lower inline limit only if its share of the journal is below the normal one', async () => {
  const limits = [];
  for (const count of [1, 100]) {
    const run = await running({ features: NEW });
    run.coordinator.assign(await call(run, count));
    limits.push(run.lastAssignment()?.inlineResultMaxBytes);
  }
  expect(limits[0]).toBeUndefined();
  expect(Number(limits[1]) * 100).toBeGreaterThan(RESULT_MAX_BYTES);
  expect(Number(limits[1]) * 100).toBeLessThanOrEqual(2 * RESULT_MAX_BYTES);
});

it.each([
  [NEW, { state: 'JOURNAL_ENTRY_STATE_SUCCEEDED', children: [{ resultRef: VALUE }] }],
  [OLD, { state: 'JOURNAL_ENTRY_STATE_WAITING', children: [{ state: undefined, resultRef: undefined }] }],
])('a running caller whose worker has %j is told of a stored result as %j', async (features, entry) => {
  const run = await running({ features });
  const called = await call(run, 1);
  const { state } = run.coordinator;
  const worker = aWorker('other', { handlers: ['noop'], labels: featureLabels(NEW) });
  state.apply({ type: 'openAgentSession', worker, held: [] });
  state.assign(called, 'other');
  const [begun] = state.apply({ type: 'beginValueUpload', sizeBytes: VALUE.sizeBytes }).replies;
  const object = begun?.type === 'valueUploadBegun' ? begun.object : '';
  state.apply({ type: 'commitValue', object, sha256: VALUE.sha256, queue: 'default' });
  state.finish(called, 'other', { resultRef: VALUE });

  await run.send(callOf(1));
  await run.applyAll();
  expect(run.answers().at(-1)?.entry).toMatchObject(entry);
  run.session.assign(state.machine.activeAttempts(run.session.worker?.workerId ?? ''));
  expect(run.lastAssignment()?.journal).toMatchObject([entry]);
});

it.each([
  [[...NEW, 'storedMessages'], { state: 'JOURNAL_ENTRY_STATE_SUCCEEDED', messages: [{ data: '', dataRef: VALUE }] }],
  [NEW, { state: 'JOURNAL_ENTRY_STATE_WAITING', messages: undefined }],
])('a running job whose worker has %j is told of a stored message as %j', async (features, entry) => {
  const run = await running({ features });
  const { state } = run.coordinator;
  state.apply(SET_STORE);
  const [begun] = state.apply({ type: 'beginValueUpload', sizeBytes: VALUE.sizeBytes }).replies;
  const object = begun?.type === 'valueUploadBegun' ? begun.object : '';
  state.apply({ type: 'commitValue', object, sha256: VALUE.sha256 });
  state.apply({ type: 'sendMessage', jobId: run.jobId, topic: 'add', data: '', dataRef: VALUE, idempotencyKey: '' });

  await run.send({ name: 'next', receive: {} });
  await run.applyAll();
  expect(run.answers().at(-1)?.entry).toMatchObject(entry);
  run.session.assign(state.machine.activeAttempts(run.session.worker?.workerId ?? ''));
  expect(run.lastAssignment()?.journal).toMatchObject([entry]);
});
