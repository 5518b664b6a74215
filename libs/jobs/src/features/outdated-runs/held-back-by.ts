import type { JobRecord, Step } from '../../model/records/jobs/job.js';
import { graphOf, reachable, stepsOf } from '../../model/records/workflows/step-graph.js';
import type { HeldStep } from './outdated.js';

/** Returns why the step at `index` is held back, or by default the run's first such step. */
export function heldBackBy({ spec, parts }: JobRecord, index = parts?.heldBack?.steps[0]): HeldStep | undefined {
  const heldBack = parts?.heldBack;
  if (index === undefined || !heldBack?.steps.includes(index)) return undefined;
  const steps = stepsOf(spec);
  const needed = reachable(graphOf(steps).before, [index]);
  const day = heldBack.days.find(({ wait }) => needed.has(wait));
  if (day === undefined) return undefined;
  const { scheduleId, date, untilMs } = day;
  return { step: (steps[index] as Step).name, wait: (steps[day.wait] as Step).name, scheduleId, date, untilMs };
}
