import assert from 'node:assert/strict';
import type { WireBulkResult } from '@synod/wire';
import { addMailbox, runToEnd, submit, submitMany, untilFinished } from '../large-state.js';
import { handlerJob, listOf, UNSERVED, workflowJob } from '../specs.js';
import type { Calls, Testbed } from './context.js';

const APPROVAL = { wait: { prompt: 'Go on?' } };

export const JOB_CHANGE_CALLS = {
  async SubmitJob({ send, sizes }) {
    await send('a workflow', { spec: workflowJob(sizes.steps, APPROVAL) });
    await send('an array', { spec: { ...handlerJob(UNSERVED, 'arrays'), array: { size: sizes.arrayTasks } } });
  },

  SubmitJobs: ({ send, sizes }) =>
    send('a full submission', { specs: listOf(sizes.batchJobs, (index) => handlerJob(UNSERVED, 'backlog', index)) }),

  async SubmitStream({ send, sizes }) {
    const specs = listOf(sizes.batchJobs, (index) => handlerJob(UNSERVED, 'backlog', index));
    const { answers } = await send('a full submission', { submissions: [{ requestId: 1, specs }] });
    assert.equal(answers[0]?.jobIds.length, specs.length, answers[0]?.error?.message);
  },

  async SignalJob({ send, api, sizes }) {
    const jobId = await submit(api, workflowJob(sizes.steps, APPROVAL));
    await send('a step that all others need', { jobId: `${jobId}.first` });
  },

  async SendMessage({ api, meter }) {
    await meter.measure('many senders fill a mailbox', () => addMailbox(api));
  },

  ChangeJob: async (context) =>
    context.send('the priority of a workflow', { jobId: await startWorkflow(context), priority: 5 }),

  CancelJob: async (context) => context.send('a running workflow', { jobId: await startWorkflow(context) }),

  RetryJob: async (context) => context.send('a failed workflow', { jobId: await finishWorkflow(context, 'fail') }),

  DeleteJob: async (context) => context.send('a finished workflow', { jobId: await finishWorkflow(context, 'noop') }),

  ResubmitJob: async (context) => context.send('a failed workflow', { jobId: await finishWorkflow(context, 'fail') }),

  async ChangeJobs({ send }) {
    for (const queue of ['backlog', 'mailboxes'])
      assertChanged(await send(`the queue ${queue}`, { filter: { queue }, priority: 5 }));
  },

  async CancelJobs({ send }) {
    assertChanged(await send('a backlog', { filter: { queue: 'backlog' } }));
  },

  async RetryJobs({ send, api, sizes }) {
    const filter = { queue: 'retried' };
    await submitMany(api, sizes.batchJobs, UNSERVED, filter.queue);
    await api.call('CancelJobs', { filter });
    assertChanged(await send('cancelled jobs', { filter: { ...filter, states: ['JOB_STATE_CANCELLED'] } }));
    assertChanged(await send('dead letters', { filter: { queue: 'failures' } }));
    await untilFinished(api, { queue: 'failures' });
  },

  async DeleteJobs({ send }) {
    assertChanged(await send('jobs in the history', { filter: { queue: 'history' } }));
  },
} satisfies Partial<Calls>;

function startWorkflow({ api, sizes }: Testbed): Promise<string> {
  return submit(api, workflowJob(sizes.steps, { handler: { handler: 'noop' } }));
}

function finishWorkflow({ api, sizes }: Testbed, firstHandler: 'noop' | 'fail'): Promise<string> {
  return runToEnd(api, workflowJob(sizes.steps, { handler: { handler: firstHandler } }, 'noop'));
}

/** A bulk action succeeds even if it refuses every job. */
function assertChanged({ result }: { readonly result: WireBulkResult | null }): void {
  assert.ok(result?.jobIds.length, 'the bulk action changed no job');
}
