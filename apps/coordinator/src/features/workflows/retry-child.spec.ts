import { anArray, aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { retryOfChild } from './retry-child.js';

const LOOP = aWorkflow(aStep('each', [], { items: ['x'] }), aStep('other'));

it.each([
  ['a step', aWorkflow(aStep('a'), aStep('other')), 'a', 'other'],
  ['an array task', anArray(2), '0', '1'],
  ['an item', LOOP, 'each.0', 'other'],
])('%s can be retried only after its parent has ended, and the refusal says so', async (_what, spec, name, other) => {
  const parent = new TestParent(spec);
  const modules = { findJob: parent.findJob, readPoint: () => Promise.resolve() };
  const command = { type: 'retryJob', jobId: `${parent.jobId}.${name}`, ifRevision: undefined } as const;
  await parent.run(name, { outcome: 'failed' });
  await expect(retryOfChild(modules, command)).rejects.toMatchObject({
    message: expect.stringContaining(`synod job wait ${parent.jobId}`) as string,
    facts: { reason: 'JOB_STATE_UNFIT', metadata: { jobId: parent.jobId, state: 'running' } },
  });
  await parent.run(other);
  await expect(retryOfChild(modules, command)).resolves.toMatchObject({ jobId: parent.jobId, part: 0 });
});
