// Whether a client sends a payload inline or as a reference depends on the other payloads of its request. The state
// machine can't tell that both forms are the same payload. It would take the other form for a change of a schedule, or of
// a step's input, and then repeat that step's durable steps.
import { createHash } from 'node:crypto';
import { featureLabels, featureOfLabel, neededFeatures, stepsOf } from '@synod/jobs';
import type { HandlerTask, JobSpec, JobsView } from '@synod/jobs';

type View = Pick<JobsView, 'values'>;
type Spec = Pick<JobSpec, 'task' | 'workerLabels'>;

/** Returns `given` with each unchanged payload in the form that it has in `known`. Steps are matched by name. */
export function withKnownPayloads(view: View, given: JobSpec, known: JobSpec): JobSpec {
  let spec = withKnownPayload(view, given, known);
  const onFailure = given.onFailure && withKnownPayload(view, given.onFailure, known.onFailure);
  if (onFailure !== undefined && onFailure !== given.onFailure) spec = { ...spec, onFailure };

  const knownJobs = new Map(stepsOf(known).map(({ name, job }) => [name, job]));
  const givenSteps = stepsOf(given);
  const steps = givenSteps.map((step) => {
    const job = withKnownPayload(view, step.job, knownJobs.get(step.name));
    return job === step.job ? step : { ...step, job };
  });
  // The encoding of a list of steps is cached, so an unchanged list is kept.
  const isUnchanged = steps.every((step, index) => step === givenSteps[index]);
  return isUnchanged ? spec : { ...spec, task: { kind: 'workflow', steps } };
}

function withKnownPayload<Given extends Spec>(view: View, given: Given, known: Spec | undefined): Given {
  const task = known?.task;
  if (task?.kind !== 'handler' || given.task.kind !== 'handler' || task.handler !== given.task.handler) return given;
  if (!namesPayloadOf(task, given.task) && !namesPayloadOf(given.task, task)) return given;
  const hasExpired = task.payloadRef !== undefined && view.values.find(task.payloadRef.sha256) === undefined;
  if (hasExpired) return given;
  const labels = Object.entries(given.workerLabels).filter(([label]) => featureOfLabel(label) !== 'values');
  return { ...given, task, workerLabels: { ...Object.fromEntries(labels), ...featureLabels(neededFeatures(task)) } };
}

/** A secret payload never matches, so that nobody can test a guess of it. */
function namesPayloadOf({ payloadRef }: HandlerTask, { payload, secretPayload }: HandlerTask): boolean {
  if (secretPayload || payloadRef?.sizeBytes !== Buffer.byteLength(payload, 'base64')) return false;
  return payloadRef.sha256 === createHash('sha256').update(payload, 'base64').digest('hex');
}
