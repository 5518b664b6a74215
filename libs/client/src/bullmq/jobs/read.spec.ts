import { clientError } from '../../errors.js';
import type { Job } from '../../index.js';
import type { Scope } from '../scope.js';
import { ActiveJobs } from '../worker/active-job.js';
import { readEnvelope, readId } from './find.js';
import { findJson, readJson } from './read.js';

it('a job whose stored values have expired is shown without them, with a warning', async () => {
  const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
  const downloadValue = () => {
    throw clientError('notFound', 'the value has expired', { reason: 'VALUE_EXPIRED' });
  };
  const scope = { client: { downloadValue } } as unknown as Scope;
  const job = {
    state: 'succeeded',
    spec: { uniqueKey: 'id:order-7', labels: { name: 'bill' }, handler: { payloadRef: {} } },
    attempts: [{ state: 'succeeded', resultRef: {} }],
  } as unknown as Job;
  expect(await readId(scope, job)).toBe('order-7');
  expect(await readJson(scope, job)).toMatchObject({ id: 'order-7', name: 'bill', data: 'null', returnvalue: 'null' });
  expect(emitWarning).toHaveBeenCalledTimes(1);
  // A change must never write the replacement back.
  await expect(readEnvelope(scope, job)).rejects.toThrow('expired');
  emitWarning.mockRestore();
});

it.each([
  [{ uniqueKey: 'id:order-7' }, 'order-7'],
  [{ uniqueKey: 'dedup:daily', alias: 'id:order-7' }, 'order-7'],
  [{ uniqueKey: 'dedup:daily' }, 'j1'],
])('the id of a job with %j is found without downloading its payload', async (keys, id) => {
  const job = { jobId: 'j1', spec: { ...keys, handler: { payloadRef: {} } } } as unknown as Job;
  expect(await readId({} as Scope, job)).toBe(id);
});

it('a job that completes while its progress is read is shown with its return value', async () => {
  const jobId = 'j0000000000000001';
  const payload = Buffer.from(JSON.stringify({ name: 'bill', data: {}, opts: {} }));
  const spec = { handler: { handler: 'bullmq:mail', payload } };
  let record: object = { jobId, spec, state: 'running', attempts: [{ state: 'running' }] };
  const client = {
    get: async () => record,
    async *progress() {
      record = { jobId, spec, state: 'succeeded', attempts: [{ state: 'succeeded', result: Buffer.from('"sent"') }] };
      yield { value: 100 };
    },
  };
  const scope = { client, queue: 'mail', activeJobs: new ActiveJobs() } as unknown as Scope;
  expect(await findJson(scope, jobId)).toMatchObject({ returnvalue: '"sent"' });
});
