import type { FilteredJob } from './job-filter.js';
import type { Base64, Step, Task } from './job.js';
import { isTraceLabel } from './trace-context.js';

// Text search. It never reads a value that is marked as secret, because a match would reveal that value bit by bit.

/** The base64 decoder of the web platform and of Node.js. It returns one character for each byte. */
declare const atob: (base64: string) => string;

/** Searching this many base64 digits of a payload takes about as long as checking one job. */
const PAYLOAD_DIGITS_PER_JOB = 256;

const TRACE_ID = /[0-9a-f]{32}/;

/**
 * Whether the job's schedule, step name, description, labels or task contain `text`, which must be in lower case.
 * Trace labels are searched only for a whole trace id, because their random digits would match a short text such as `42`.
 */
export function containsText({ spec, firing, part }: FilteredJob, text: string): boolean {
  const contains = (value = ''): boolean => value.toLowerCase().includes(text);
  const labelsContain = (labels: Readonly<Record<string, string>>): boolean =>
    Object.keys(labels).some((name) => contains(labels[name]) && (!isTraceLabel(name) || TRACE_ID.test(text)));
  const taskContains = (task: Task): boolean =>
    task.kind === 'workflow' ? task.steps.some(stepContains) : textsOf(task).some(contains);
  const stepContains = ({ name, items = [], job }: Step): boolean =>
    contains(name) ||
    items.some(contains) ||
    contains(job.description) ||
    labelsContain(job.labels) ||
    taskContains(job.task);
  return (
    [firing?.scheduleId, part?.step, spec.description].some(contains) ||
    labelsContain(spec.labels) ||
    taskContains(spec.task)
  );
}

/** Estimates the work of searching a task's text, as a number of ordinary jobs. Scans use it to yield in time. */
export function textSearchCost(task: Task): number {
  if (task.kind === 'workflow') return task.steps.reduce((sum, { job }) => sum + textSearchCost(job.task), 0);
  if (task.kind !== 'handler') return 1;
  return 1 + Math.floor(task.payload.length / PAYLOAD_DIGITS_PER_JOB);
}

function textsOf(task: Exclude<Task, { kind: 'workflow' }>): readonly string[] {
  switch (task.kind) {
    case 'exec': {
      const line = [task.script ?? task.command, ...task.args].join(' ');
      return task.image === undefined ? [line] : [line, task.image];
    }
    case 'wait':
      return [task.prompt];
    case 'http':
      return [task.url];
    case 'handler':
      return task.secretPayload ? [task.handler] : [task.handler, payloadText(task.payload)];
  }
}

/** Decodes a payload as UTF-8. In a payload that is not UTF-8, the ASCII characters can still be found. */
function payloadText(payload: Base64): string {
  const bytes = atob(payload);
  if (!/[\x80-\xff]/.test(bytes)) return bytes;
  try {
    return decodeURIComponent(escape(bytes));
  } catch {
    return bytes;
  }
}
