import type { Omission } from '../../features/backup/begin-hold.js';
import type { AssignedJob } from '../../model/tables/hold-row.js';
import type { JobRecord } from '../../model/records/job.js';
import { stepsOf } from '../../model/records/step-graph.js';
import type { JobsView } from '../../state-machine/state-machine-port.js';
import type { Dice } from './dice.spec-support.js';
import { SCHEDULES } from './situation.spec-support.js';

/** Describes entries that a recovery has left out. They may have assigned any job, child job or run of a schedule. */
export function someOmission(dice: Dice, view: JobsView): Omission {
  const beforeSlot = view.appliedSlot + 1;
  if (dice.chance(0.35)) return { beforeSlot, lostAfterMs: undefined };
  const known = [false, true].flatMap((childJobs) =>
    view.listJobs({ states: [], queue: '', childJobs }, undefined, 10),
  );
  const jobs = dice.subset(known).map((job) => someAssignedJob(dice, job));
  const runs = dice
    .subset(SCHEDULES)
    .map((scheduleId) => ({ scheduleId, nominalMs: view.timeMs + dice.integer(0, 500) }));
  return { beforeSlot, assigned: { jobs, runs }, lostAfterMs: dice.pick([0, 10_000]) };
}

function someAssignedJob(dice: Dice, { jobId, parts, spec }: JobRecord): AssignedJob {
  if (parts === undefined) return { jobId };
  return { jobId, part: dice.integer(0, Math.max(1, stepsOf(spec).length) - 1) };
}
