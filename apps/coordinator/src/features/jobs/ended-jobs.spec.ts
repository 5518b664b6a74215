import { jobWithoutSecrets } from '@synod/jobs';
import type { CommandReply, JobRecord } from '@synod/jobs';
import { retryJob } from './ended-jobs.js';

it('a job stored without its secret values is not retried with the masked values', async () => {
  const task = { kind: 'handler', handler: 'charge', payload: btoa('a card'), secretPayload: true };
  const findJob = () => Promise.resolve(jobWithoutSecrets({ jobId: 'j', spec: { task } } as JobRecord));
  const unknown: CommandReply = { type: 'refused', refusal: { code: 'jobUnknown', jobId: 'j' } };
  const propose = jest.fn(() => Promise.resolve(unknown));
  const retried = retryJob({ propose, findJob }, { type: 'retryJob', jobId: 'j', ifRevision: undefined });
  await expect(retried).rejects.toMatchObject({ reason: 'SECRETS_NOT_KEPT' });
  expect(propose).toHaveBeenCalledTimes(1);
});
