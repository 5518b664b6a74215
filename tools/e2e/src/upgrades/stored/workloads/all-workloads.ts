import { bullmq } from './bullmq.js';
import { celery } from './celery.js';
import { commands } from './commands.js';
import { sleepingOrder, sleepingTrips, unreadMessages, waitingRace } from './durable-jobs.js';
import { history } from './history.js';
import { largeValues } from './large-values.js';
import { limitKeys } from './limit-keys.js';
import { retiredJobs } from './retired-jobs.js';
import { workflows } from './workflows.js';
import type { Installation, Workload } from './workload.js';

/** Stored clusters name their workloads, and their jobs run these handlers. So add workloads, and change none. */
export const WORKLOADS = {
  retiredJobs,
  commands,
  history,
  workflows,
  sleepingOrder,
  unreadMessages,
  largeValues,
  celery,
  bullmq,
  sleepingTrips,
  waitingRace,
  limitKeys,
} as const;

export type WorkloadName = keyof typeof WORKLOADS;
/** JSON data for each workload that a cluster has. */
export type ByWorkload = Partial<Record<WorkloadName, unknown>>;

/** Finishes one workload after another, and returns their outcomes. */
export async function finishWorkloads(installation: Installation, stored: ByWorkload): Promise<ByWorkload> {
  const outcomes: ByWorkload = {};
  for (const name of Object.keys(stored) as WorkloadName[]) {
    const workload: Workload = WORKLOADS[name];
    outcomes[name] = await workload.finish(installation, stored[name]);
  }
  return outcomes;
}
