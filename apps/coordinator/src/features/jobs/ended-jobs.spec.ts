import { describeError } from '@synod/contracts';
import { jobWithoutSecrets } from '@synod/jobs';
import type { CommandReply, JobRecord } from '@synod/jobs';
import { changeJob, retryJob } from './ended-jobs.js';

it('a job stored without its secret values is not retried with the masked values', async () => {
  const task = { kind: 'handler', handler: 'charge', payload: btoa('a card'), secretPayload: true };
  const findJob = () => Promise.resolve(jobWithoutSecrets({ jobId: 'j', spec: { task } } as JobRecord));
  const unknown: CommandReply = { type: 'refused', refusal: { code: 'jobUnknown', jobId: 'j' } };
  const propose = jest.fn(() => Promise.resolve(unknown));
  const retried = retryJob({ propose, findJob }, { type: 'retryJob', jobId: 'j', ifRevision: undefined });
  await expect(retried).rejects.toMatchObject({ reason: 'SECRETS_NOT_KEPT' });
  expect(propose).toHaveBeenCalledTimes(1);
});

it.each([
  ['cancelled', { code: 'jobUnknown', jobId: 'j' }],
  ['succeeded', { code: 'jobUnknown', jobId: 'j' }],
  ['failed', { code: 'jobStateUnfit', jobId: 'j', state: 'failed' }],
] as const)('changing a job that is %s is refused with that state as the reason', async (state, refusal) => {
  const findJob = () => Promise.resolve({ jobId: 'j', state } as JobRecord);
  const propose = () => Promise.resolve<CommandReply>({ type: 'refused', refusal });
  const command = { type: 'changeJob', jobId: 'j', ifRevision: undefined, priority: 1, queue: undefined } as const;
  const described = await changeJob({ propose, findJob }, command).catch(describeError);
  expect(described).toMatchObject({
    status: 'FAILED_PRECONDITION',
    metadata: { state },
    message: expect.stringMatching(new RegExp(`is ${state}.* has ended can't be changed`)) as unknown,
  });
});
