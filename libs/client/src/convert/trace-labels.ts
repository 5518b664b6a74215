import type { GivenJobSpec } from '@synod/wire';
import { warnOnce } from '../warnings.js';

/** The labels that put a job into a trace. */
const TRACE_LABELS: readonly string[] = ['traceparent', 'tracestate', 'baggage', 'sentry-trace'];

/**
 * Takes a schedule's job out of any trace. A job that was copied from another one has such labels, and all runs would
 * join the trace of one request, for ever.
 */
export function withoutTrace(job: GivenJobSpec): GivenJobSpec {
  const { labels = {}, onFailure, workflow } = job;
  const copy = { ...job };
  if (labels?.['traceparent'] !== undefined) {
    copy.labels = Object.fromEntries(Object.entries(labels).filter(([name]) => !TRACE_LABELS.includes(name)));
    const message = "The label traceparent was left out of a schedule's job, because each run is a trace of its own.";
    warnOnce('SYNOD_LABEL_DROPPED', 'schedule', message);
  }
  if (onFailure) copy.onFailure = withoutTrace(onFailure);
  if (workflow?.steps) {
    copy.workflow = {
      ...workflow,
      steps: workflow.steps.map((step) => ({ ...step, job: step.job && withoutTrace(step.job) })),
    };
  }
  return copy;
}
