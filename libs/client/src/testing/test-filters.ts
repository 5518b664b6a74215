import type { WireJobSpec } from '@synod/wire';
import { clusterRules, type CheckedFilter, type Task } from './cluster-rules.js';
import { hasStarted, inputsOf, type TestJob } from './test-job.js';

/** Applies a coordinator's filter to a job of a test client. */
export function matches(found: TestJob, filter: CheckedFilter): boolean {
  const { spec, job, place, children } = found;
  if (job.skipped && place?.step === undefined) return false;
  // A cluster creates a child job only when it is to run. Until then, only its parent lists it.
  if (place && filter.parent === undefined && !hasStarted(found) && job.state !== 'JOB_STATE_EXPIRED') return false;
  const { scheduleId, date } = inputsOf(found);
  const cleanUpState = clusterRules.cleanUpStates.fromWire(job.cleanUp?.state);
  const { awaited } = found.journal;
  const filtered = {
    state: clusterRules.jobStates.fromWire(job.state) ?? 'ready',
    submittedAtMs: Number(job.submittedAtMs),
    spec: {
      queue: spec.queue,
      labels: spec.labels,
      uniqueKey: spec.uniqueKey,
      limitKey: spec.limitKey,
      ...(spec.description && { description: spec.description }),
      ...(Number(spec.uniqueForMs) > 0 && { uniqueForMs: Number(spec.uniqueForMs) }),
      inputs: { date },
      // Only a search by text or handler needs this conversion.
      get task() {
        return taskOf(spec);
      },
    },
    firing: job.scheduleId ? { scheduleId } : undefined,
    part: place && { parent: place.parent.job.jobId, index: place.index, step: place.step?.name ?? '', scheduleId },
    parts: children ?? spec.workflow ?? spec.array ?? undefined,
    waitReason: clusterRules.waitReasons.fromWire(job.waitReason),
    overtakenBy: job.overtakenBy,
    journal: {
      cleanUp: cleanUpState && { state: cleanUpState },
      mailbox: found.journal.mailbox,
      waitsFor: awaited?.name,
      entries: awaited ? [awaited] : [],
    },
    attempts: job.attempts.map(({ workerId = '' }) => ({ workerId })),
  };
  const itemMatches = () => hasItemWith(found, filter.text ?? '');
  return clusterRules.matchesFilter(filtered, { ...filter, dateOfParent: () => date, itemMatches });
}

/** Whether an item on the way to the job contains `text`, which must be in lower case. */
function hasItemWith({ spec, place }: TestJob, text: string): boolean {
  if (!place) return false;
  const item = spec.handler?.secretPayload ? undefined : place.item;
  return item?.toLowerCase().includes(text) === true || hasItemWith(place.parent, text);
}

function taskOf(spec: WireJobSpec): Task {
  if (!spec.handler) return clusterRules.jobSpecFromWire({ ...spec, labels: {}, limitKeyFrom: '' }).task;
  const { handler, payload, secretPayload } = spec.handler;
  return { kind: 'handler', handler, payload: secretPayload ? '' : Buffer.from(payload).toString('base64') };
}
