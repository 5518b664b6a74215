import { randomBytes } from 'node:crypto';
import { apiError, invalidArgument } from '@synod/rpc';
import {
  messageShape,
  methodShape,
  PAYLOAD_MAX_BYTES,
  services,
  type FieldViolation,
  VALUE_MAX_BYTES,
} from '@synod/wire';
import type { SynodClient } from '../client.js';
import { Signal } from '../fake-coordinator.spec-support.js';
import type { JobSpec } from '../types.js';
import { FakeStore } from './fake-store.spec-support.js';
import { refOf } from './large-payloads.js';

const PAYLOAD = randomBytes(PAYLOAD_MAX_BYTES + 1);
const REF = refOf(PAYLOAD);
const JOB = { handler: { handler: 'work', payload: PAYLOAD } };
const MEDIUM = { handler: { handler: 'work', payload: randomBytes(200 * 1024) } };
const NO_STORE = apiError('NO_VALUE_STORE', 'This cluster has no value store: give the coordinators --value-store.');
const TOO_LARGE = { field: 'specs', description: 'are too large: submit them in parts', reason: 'JOBS_TOO_LARGE' };
const workflowOf = (job: typeof JOB): JobSpec => ({
  workflow: { steps: [{ name: 'nested', job: { workflow: { steps: [{ name: 'first', job }] } } }] },
  onFailure: job,
});

type Send = (client: SynodClient) => Promise<unknown>;

/** Each way in which a job leaves the client: its request message, and whether it needs more than the hash. */
const waysOut = (
  job: typeof JOB,
  workflow = workflowOf(job),
): readonly [name: string, message: string, uploads: 0 | 1, send: Send][] => [
  ['submit', 'SubmitJobRequest', 1, (client) => client.submit({ ...job, onFailure: job })],
  ['submit of a workflow', 'SubmitJobsRequest', 1, (client) => client.submit(workflow)],
  ['submitMany', 'SubmitJobsRequest', 1, (client) => client.submitMany([job, workflow])],
  ['a submitter', 'SubmitJobsRequest', 1, (client) => client.submitter().submitMany([job, workflow])],
  ['send', 'SendMessageRequest', 1, (client) => client.send({ ...job, uniqueKey: 'key' }, 'topic')],
  ['retry', 'RetryJobRequest', 1, (client) => client.retry('j1', { spec: workflow })],
  ['a dry run of retry', 'RetryJobRequest', 0, (client) => client.retry('j1', { spec: workflow, dryRun: true })],
  ['plan', 'PlanJobsRequest', 0, (client) => client.plan([workflow])],
  ['schedules.set', 'SetScheduleRequest', 1, (client) => client.schedules.set('s', { job: workflow })],
  [
    'definitions.plan',
    'PlanDefinitionsRequest',
    0,
    (client) => client.definitions.plan([{ name: 's', schedule: { job: workflow } }]),
  ],
  [
    'definitions.apply',
    'ApplyDefinitionRequest',
    1,
    (client) => client.definitions.apply({ name: 's', schedule: { job: workflow } }),
  ],
];
const WAYS_OUT = waysOut(JOB);

/** The other requests that can hold a job, with the reason why they are not in the list above. */
const OTHER_REQUESTS = {
  SubmitStreamRequest: 'it carries the jobs of submit and of a submitter, after their payloads were detached',
  SessionRequest: "it carries a handler's calls, which worker/stored-values/stored-values.spec.ts tests",
};

let store: FakeStore;
beforeEach(() => {
  store = new FakeStore();
});
afterEach(() => store.stop());

/** Lists the fields of the type `target`, as `Message.field`, that a message can hold at any depth. */
function fieldsOfType(target: string, message: string): string[] {
  const messages = new Set([message]);
  const found: string[] = [];
  for (const name of messages) {
    for (const field of messageShape(name).fields.filter(({ kind }) => kind === 'message')) {
      messages.add(field.type);
      if (field.type === target) found.push(`${name}.${field.name}`);
    }
  }
  return found;
}

function handlerTasksIn(value: unknown): object[] {
  if (typeof value !== 'object' || value === null || Buffer.isBuffer(value)) return [];
  return 'secretPayload' in value ? [value] : Object.values(value).flatMap(handlerTasksIn);
}

it('every request of the protocol that can hold a job is covered by this file', () => {
  const requests = Object.entries(services).flatMap(([name, { service }]) =>
    Object.values<{ path: string }>(service)
      .filter(({ path }) => path.startsWith('/synod.v1.'))
      .map(({ path }) => methodShape(name, path.split('/')[2] ?? '').request),
  );
  const withJobs = requests.filter((request) => fieldsOfType('JobSpec', request).length > 0);
  const covered = [...WAYS_OUT.map(([, message]) => message), ...Object.keys(OTHER_REQUESTS)];
  expect(new Set(withJobs)).toEqual(new Set(covered));
});

it('a job holds other jobs only in the fields that the search for large payloads follows', () => {
  expect(fieldsOfType('JobSpec', 'JobSpec').sort()).toEqual(['JobSpec.onFailure', 'Step.job']);
  expect(fieldsOfType('HandlerTask', 'JobSpec')).toEqual(['JobSpec.handler']);
});

it.each(WAYS_OUT)('%s sends a %s with references, after %i uploads', async (_, message, uploads, send) => {
  await send(await store.start());
  const tasks = handlerTasksIn(store.requests.find((sent) => sent.message === message)?.request);
  expect(tasks.length).toBeGreaterThan(0);
  for (const task of tasks) {
    expect(task).toMatchObject({ payload: Buffer.alloc(0), payloadRef: { ...REF, sizeBytes: String(REF.sizeBytes) } });
  }
  expect(store.uploads).toBe(uploads);
  expect([...store.values.keys()]).toEqual(uploads === 0 ? [] : [REF.sha256]);
  expect(Object.keys(JOB.handler)).toEqual(['handler', 'payload']);
});

function refuseInlinePayloads(request: object, violation: FieldViolation = TOO_LARGE): void {
  const tasks = handlerTasksIn(request) as { payload: Buffer }[];
  if (tasks.some(({ payload }) => payload.length > 0)) throw invalidArgument([violation]);
}

// The fake coordinator doesn't answer on a submitter's stream.
it.each(waysOut(MEDIUM).filter(([name]) => name !== 'a submitter'))(
  '%s sends its %s again with references if it is refused for its size',
  async (_name, _message, uploads, send) => {
    store.onRequest = refuseInlinePayloads;
    await send(await store.start());
    expect(store.requests.length).toBeGreaterThan(1);
    expect(store.values.size).toBe(uploads);
  },
);

it('without a value store, a refusal for size keeps its violations and names the option', async () => {
  const client = await store.start();
  store.failWith(NO_STORE);
  store.onRequest = refuseInlinePayloads;
  await expect(client.submitMany([MEDIUM])).rejects.toMatchObject({
    code: 'invalidArgument',
    message: expect.stringMatching(/in parts.*--value-store/) as string,
    facts: { violations: [TOO_LARGE] },
  });
});

it('a payload at the inline limit is not uploaded', async () => {
  const client = await store.start();
  await client.submit({ handler: { handler: 'work', payload: PAYLOAD.subarray(1) } });
  expect(store.uploads).toBe(0);
});

it.each([
  ['is secret', { secretPayload: true }],
  ['exceeds 64 MiB', { payload: Buffer.alloc(VALUE_MAX_BYTES + 1) }],
  ['comes with a reference', { payloadRef: REF }],
])('a large payload that %s is refused before anything is sent', async (_, fields) => {
  const client = await store.start();
  const submitted = client.submitMany([JOB, { handler: { ...JOB.handler, ...fields } }]);
  await expect(submitted).rejects.toMatchObject({ code: 'invalidArgument' });
  expect([store.uploads, store.requests.length]).toEqual([0, 0]);
});

it('a cluster without a value store refuses a large payload with the name of the option', async () => {
  const client = await store.start();
  store.failWith(NO_STORE);
  const refusal = { code: 'invalidArgument', message: expect.stringContaining('--value-store') as string };
  await expect(client.submit(JOB)).rejects.toMatchObject(refusal);
});

it('an upload is repeated while the store is unavailable, and the job is sent only afterwards', async () => {
  const client = await store.start();
  store.failWith(apiError('VALUE_STORE_UNAVAILABLE', 'The store is down.'), 2);
  await client.submit(JOB);
  expect([store.uploads, store.requests.length]).toEqual([1, 1]);
});

it('closing the client ends an upload', async () => {
  const client = await store.start();
  store.onTransfer = () => new Promise(() => client.close());
  await expect(client.submit(JOB)).rejects.toMatchObject({ code: 'closed' });
});

it('a schedule that is read and written back keeps its reference without an upload', async () => {
  const client = await store.start();
  const job = { handler: { handler: 'work', payloadRef: REF } };
  store.responses['GetSchedule'] = { schedule: { spec: { timing: { onRequest: true }, job } } };
  await client.schedules.set('s', (await client.schedules.get('s')).spec);
  expect(handlerTasksIn(store.requests.at(-1))).toMatchObject([{ payloadRef: { sha256: REF.sha256 } }]);
  expect(store.uploads).toBe(0);
});

it('a submitter keeps a small job behind a large one, and closes only after both', async () => {
  const client = await store.start();
  const arrived = new Signal();
  const released = new Signal();
  store.onTransfer = () => {
    arrived.resolve();
    return released.happened;
  };
  const submitter = client.submitter();
  void submitter.submit({ ...JOB, uniqueKey: 'key' });
  void submitter.submit({ handler: { handler: 'small' }, uniqueKey: 'key' });
  await arrived.happened;
  released.resolve();
  await submitter.close();
  expect(handlerTasksIn(store.requests)).toMatchObject([{ handler: 'work' }, { handler: 'small' }]);
});

it("a failed upload fails only its own submission among a submitter's jobs", async () => {
  store.failWith(NO_STORE);
  const submitter = (await store.start()).submitter();
  const small = { handler: { handler: 'small' }, uniqueKey: 'key' };
  const outcomes = await Promise.allSettled([submitter.submit(JOB), submitter.submit(small)]);
  expect(outcomes.map(({ status }) => status)).toEqual(['rejected', 'fulfilled']);
  await submitter.close();
});
