import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import { submittedSpec } from './job-specs.spec-support.js';
import { idOf, QUEUES, seenRevision, someJob, uses } from './situation.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

export const JOB_GENERATORS: Generators<'submitJobs' | 'cancelJob' | 'retryJob' | 'changeJob'> = {
  submitJobs: (situation) => {
    const { dice } = situation;
    return {
      type: 'submitJobs',
      specs: dice.list(0, 3, () => submittedSpec(situation)),
      idempotencyKey: dice.chance(0.3) ? `key "${dice.integer(0, 4)}" \ud800` : '',
      ...(dice.chance(0.1) && { idempotencyKeyLifetimeMs: 7_200_000 }),
    };
  },

  cancelJob: (situation) => {
    const { dice } = situation;
    const job = someJob(situation, ({ state }) => !FINAL_JOB_STATES.has(state));
    return {
      type: 'cancelJob',
      jobId: idOf(situation, job),
      reason: dice.pick(['', 'nöt wanted\n']),
      ...(dice.chance(0.2) && { ifRevision: seenRevision(situation, job?.revision) }),
      ...(job?.parts !== undefined && dice.chance(0.5) && { part: someChild(situation, job) }),
    };
  },

  retryJob: (situation) => {
    const { dice } = situation;
    const ended = dice.chance(0.5) ? someRetiredJob(situation) : undefined;
    const job = ended ?? someJob(situation, ({ state }) => state === 'waiting' || FINAL_JOB_STATES.has(state));
    return {
      type: 'retryJob',
      jobId: idOf(situation, job),
      ifRevision: dice.chance(0.2) ? seenRevision(situation, job?.revision) : undefined,
      ...(ended !== undefined && { ended }),
      ...(ended !== undefined && uses(situation, 13, 0.9) && { lastDeletion: situation.view.deletions.lastOrder }),
      ...(job?.parts !== undefined && dice.chance(0.5) && { part: someChild(situation, job) }),
    };
  },

  changeJob: (situation) => {
    const { dice } = situation;
    const job = someJob(situation, ({ state, parts }) => state === 'waiting' || state === 'ready' || !!parts);
    const command = {
      type: 'changeJob',
      jobId: idOf(situation, job),
      ifRevision: dice.chance(0.2) ? seenRevision(situation, job?.revision) : undefined,
      priority: dice.chance(0.5) ? dice.integer(-1, 2) : undefined,
      queue: dice.chance(0.6) ? dice.pick(QUEUES) : undefined,
    } as const;
    if (job?.parts !== undefined && uses(situation, 10, 0.4)) return { ...command, part: someChild(situation, job) };
    return uses(situation, 10, 0.3) ? { ...command, delayMs: dice.pick([0, 200]) } : command;
  },
};

/** Picks a job as the history returns it, which is the record with which the job last left the state. */
function someRetiredJob({ dice, retired }: Situation): JobRecord | undefined {
  const jobId = dice.pick(retired.slice(-10).filter(({ part }) => part === undefined))?.jobId;
  return retired.findLast((job) => job.jobId === jobId);
}

function someChild({ dice }: Situation, { parts }: JobRecord): number {
  return dice.integer(0, Math.max(0, (parts?.size ?? 0) - 1));
}
