import type { JobRecord } from '@synod/jobs';
import { aFinishedJob, aSpec } from '../../testing/basics.spec-support.js';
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

describe('the span of a job with trace labels', () => {
  const traceId = 'a'.repeat(32);
  const parentSpanId = 'b'.repeat(16);
  const spansWith = (traceparent: string) =>
    spansOf(aFinishedJob(1, { spec: aSpec({ labels: { traceparent, tracestate: 'vendor=1' } }) }), () => undefined);

  it.each([
    `00-${traceId}-${parentSpanId}-01`,
    `00-${traceId}-${parentSpanId}-03`,
    `01-${traceId}-${parentSpanId}-01-more`,
  ])('joins the trace %s, and keeps its state', (traceparent) => {
    expect(spansWith(traceparent)).toMatchObject([{ traceId, parentSpanId, traceState: 'vendor=1' }]);
  });

  it.each(['00', '02'])('is not sent if the flags %s say that the trace is not sampled', (flags) => {
    expect(spansWith(`00-${traceId}-${parentSpanId}-${flags}`)).toEqual([]);
  });

  it.each([`00-${'0'.repeat(32)}-${parentSpanId}-01`, `ff-${traceId}-${parentSpanId}-01`, 'nonsense'])(
    'starts a trace of its own if the context %s is invalid',
    (traceparent) => {
      expect(spansWith(traceparent)).toMatchObject([{ parentSpanId: undefined, traceState: undefined }]);
    },
  );
});
