import { Metadata } from '@grpc/grpc-js';
import { connect, knownFieldsMetadata } from '@synod/rpc';
import { services } from '@synod/wire';
import type { JobServiceClient, WireJobSpecInput } from '@synod/wire';
import { callPatiently } from '../../testing/calls.spec-support.js';
import { HttpBench } from '../../testing/http.spec-support.js';

const WORKFLOW = { workflow: { steps: [{ name: 'a', job: { exec: { command: 'true' } } }] } };

describe('a retry with a corrected spec', () => {
  let bench: HttpBench;
  let client: JobServiceClient;

  beforeAll(async () => {
    bench = await HttpBench.start();
    client = connect(services.JobService, bench.address, { insecure: true });
  });

  afterAll(async () => {
    client.close();
    await bench.stop();
  });

  async function submitAndCancel(spec: WireJobSpecInput): Promise<string> {
    const { jobId } = await callPatiently(client, 'submitJob', { spec });
    await callPatiently(client, 'cancelJob', { jobId });
    return jobId;
  }

  /** Without metadata, the call is like that of a client up to version 0.6. */
  const retry = (jobId: string, spec: WireJobSpecInput, metadata = new Metadata()) =>
    callPatiently(client, 'retryJob', { jobId, spec }, { metadata });

  it('of an older client can’t drop the policy cancel, and that of a current client can', async () => {
    const spec = { ...WORKFLOW, uniqueKey: 'newest' };
    const jobId = await submitAndCancel({ ...spec, onDuplicate: 'DUPLICATE_POLICY_CANCEL' });
    await expect(retry(jobId, spec)).rejects.toMatchObject({ reason: 'CLIENT_TOO_OLD' });
    const python = { 'user-agent': 'synod-python/0.6' };
    expect(await bench.call('POST', `/v1/jobs/${jobId}:retry`, { spec }, python)).toMatchObject({
      json: { code: 'CLIENT_TOO_OLD' },
    });
    expect(await retry(jobId, spec, knownFieldsMetadata('JobSpec'))).toHaveProperty('correction');
  });

  it('of an older client can still remove a field of version 0.6', async () => {
    const spec = { ...WORKFLOW, uniqueKey: 'any' };
    const jobId = await submitAndCancel({ ...spec, onDuplicate: 'DUPLICATE_POLICY_ALLOW' });
    expect(await retry(jobId, spec)).toHaveProperty('correction');
  });

  it('keeps a limit key that it doesn’t name, and so does a resubmission', async () => {
    const workflowOf = (job: WireJobSpecInput) => ({ workflow: { steps: [{ name: 'a', job }] } });
    const jobId = await submitAndCancel(workflowOf({ exec: { command: 'false' }, limitKey: 'acme' }));
    await retry(jobId, WORKFLOW);
    const copy = await callPatiently(client, 'resubmitJob', { jobId });
    for (const id of [jobId, copy.jobId]) {
      const { job } = await callPatiently(client, 'getJob', { jobId: `${id}.a` });
      expect(job?.spec).toMatchObject({ exec: { command: 'true' }, limitKey: 'acme' });
    }
  });
});
