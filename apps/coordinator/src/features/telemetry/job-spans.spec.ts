import type { JobRecord } from '@synod/jobs';
import { aStep, aWorkflow, TestParent } from '../../testing/workflows.spec-support.js';
import { spansOf } from './job-spans.js';

interface Span {
  readonly traceId: string;
  readonly spanId: string;
  readonly parentSpanId?: string;
  readonly name: string;
}

describe('the trace of a workflow', () => {
  const TRACE = 'a'.repeat(32);

  it.each([
    ['a trace of its own', {}],
    ["the submitter's trace", { traceparent: `00-${TRACE}-${'b'.repeat(16)}-01` }],
  ])('holds its steps and their tasks, in %s', async (_where, labels) => {
    const state = new TestParent({ ...aWorkflow(aStep('convert', [], { items: ['a'] })), labels });
    await state.run('convert.0');
    const jobs = [await state.job(), await state.job('convert'), await state.job('convert.0')];
    const spanOf = (job: JobRecord) => spansOf(job, (jobId) => jobs.find((it) => it.jobId === jobId))[0] as Span;
    const [workflow, step, task] = jobs.map(spanOf);
    expect(step).toMatchObject({ name: 'step convert', traceId: workflow?.traceId, parentSpanId: workflow?.spanId });
    expect(task).toMatchObject({ name: 'array task', traceId: workflow?.traceId, parentSpanId: step?.spanId });
    expect(workflow?.traceId === TRACE).toBe('traceparent' in labels);
  });
});
