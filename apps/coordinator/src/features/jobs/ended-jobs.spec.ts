import { jobWithoutSecrets } from '@synod/jobs';
import type { CommandReply, JobRecord } from '@synod/jobs';
import { retryJob } from './ended-jobs.js';

it('a job that is kept without its secret values is not run again with their masks', async () => {
  const task = { kind: 'handler', handler: 'charge', payload: btoa('a card'), secretPayload: true };
  const findJob = () => Promise.resolve(jobWithoutSecrets({ jobId: 'j', spec: { task } } as JobRecord));
  const unknown: CommandReply = { type: 'refused', refusal: { code: 'jobUnknown', jobId: 'j' } };
  const propose = jest.fn(() => Promise.resolve(unknown));
  const retried = retryJob({ propose, findJob }, { type: 'retryJob', jobId: 'j', ifRevision: undefined });
  await expect(retried).rejects.toMatchObject({ reason: 'SECRETS_NOT_KEPT' });
  expect(propose).toHaveBeenCalledTimes(1);
});
