import type { JobId } from '@synod/jobs';
import { aSpec } from '../../testing/basics.spec-support.js';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { prepareDeletion } from './delete-job.js';
import type { DeleteModules } from './delete-job.js';

/** Returns a cancelled workflow with the steps `plain` and `list`, and the id of the job of `list`, which has items. */
async function cancelledWorkflow() {
  const run = new TestParent(aWorkflow(aStep('plain'), aStep('list', [], { items: ['"a"', '"b"'] })));
  const { jobId: listId } = await run.job('list');
  run.apply({ type: 'cancelJob', jobId: run.jobId, reason: '' });
  return { run, listId };
}

async function deleteWorkflow(run: TestParent) {
  const lookedUp = new Set<JobId>();
  const modules = {
    view: run.machine,
    stampClock: { wallMs: () => Infinity },
    findJob(jobId: JobId) {
      lookedUp.add(jobId);
      return run.findJob(jobId);
    },
  };
  const { related } = await prepareDeletion(modules as unknown as DeleteModules, await run.job());
  return { related, lookedUp: [...lookedUp] };
}

describe('the deletion of a workflow', () => {
  it('names the steps that have items, and looks up no other step', async () => {
    const { run, listId } = await cancelledWorkflow();
    expect(await deleteWorkflow(run)).toEqual({ related: [{ jobId: listId, childCount: 2 }], lookedUp: [listId] });
  });

  it('names the earlier job of a step whose items a corrected retry has removed', async () => {
    const { run, listId } = await cancelledWorkflow();
    const corrected = aSpec(aWorkflow(aStep('plain'), aStep('list')));
    const { replies } = run.apply({
      type: 'retryJob',
      jobId: run.jobId,
      ifRevision: undefined,
      ended: await run.job(),
      corrected,
    });
    expect(replies).toMatchObject([{ type: 'jobChanged' }]);
    run.apply({ type: 'cancelJob', jobId: run.jobId, reason: '' });
    expect((await deleteWorkflow(run)).related).toEqual([{ jobId: listId, childCount: 2 }]);
  });
});
