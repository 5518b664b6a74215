import { ChildStates, graphOf, isWorkflow, stepsOf } from '@synod/jobs';
import type { JobRecord, PartState, Step } from '@synod/jobs';
import { RequestRefusedError } from '@synod/contracts';
import { apiError } from '@synod/rpc';
import { ENUM_NAMES } from '@synod/wire';
import type { WireGetStepNeedsRequest, WireNeededStepsInput } from '@synod/wire';

/** Groups the steps that a step needs by their states. The workflow's record has them, so no step's job is read. */
export function groupNeededSteps(
  { jobId, spec, parts }: JobRecord,
  { step, namedStates }: WireGetStepNeedsRequest,
): WireNeededStepsInput[] {
  if (parts === undefined || !isWorkflow(spec)) {
    throw apiError('NOT_A_WORKFLOW', `${jobId} is not a workflow. Give the id of the workflow that has the step.`);
  }
  const steps = stepsOf(spec);
  const { indexOf, before } = graphOf(steps);
  const needed = before[indexOf.get(step) ?? -1];
  if (needed === undefined) throw new RequestRefusedError({ code: 'jobUnknown', jobId: `${jobId}.${step}` });
  const states = new ChildStates(parts.size, parts.states);
  const namesByState = new Map<PartState, string[]>();
  for (const index of needed) {
    const state = states.get(index);
    const names = namesByState.get(state) ?? [];
    names.push((steps[index] as Step).name);
    namesByState.set(state, names);
  }
  return Array.from(namesByState, ([partState, names]) => {
    const state = ENUM_NAMES.PartState[partState];
    return { state, count: names.length, names: namedStates.includes(state) ? names : [] };
  });
}
