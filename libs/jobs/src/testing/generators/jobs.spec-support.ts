import { FINAL_JOB_STATES } from '../../model/records/jobs/job.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import { SpecsHasher } from '../../model/records/jobs/specs-hash.js';
import { stepsOf } from '../../model/records/workflows/step-graph.js';
import type { RetryJob, SubmitJobs } from '../../model/commands/commands.js';
import { withInputs } from '../../services/parameters/run-inputs.js';
import { correctionOf, someSpec, submittedSpec } from './job-specs.spec-support.js';
import { idOf, QUEUES, SCHEDULES, seenRevision, someJob, someSource, uses } from './situation.spec-support.js';
import { retryOfJournal } from './journal-retries.spec-support.js';
import type { Generators, Situation } from './situation.spec-support.js';

export const JOB_GENERATORS: Generators<
  'submitJobs' | 'stageJobs' | 'cancelJob' | 'retryJob' | 'changeJob' | 'signalJob'
> = {
  submitJobs: (situation) => {
    const { dice, uploads } = situation;
    if (uses(situation, 13, 0.1)) return copyOfRun(situation);
    if (uses(situation, 13, 0.2)) return submissionWithWorker(situation);
    const command: SubmitJobs = {
      type: 'submitJobs',
      specs: dice.list(0, 3, () => submittedSpec(situation)),
      idempotencyKey: dice.chance(0.3) ? `key "${dice.integer(0, 4)}" \ud800` : '',
      ...(dice.chance(0.1) && { idempotencyKeyLifetimeMs: 7_200_000 }),
      ...(uses(situation, 19, 0.1) && { contextFreeHash: { specsHashA: 3, specsHashB: 0 } }),
      ...(uses(situation, 10, 0.05) && { isCopy: true }),
      ...(uses(situation, 17, 0.1) && { skipsRecall: true }),
      ...someSource(situation),
    };
    const stagingId = dice.pick([...uploads.keys()]);
    return stagingId === undefined || dice.chance(0.3) ? command : completeUpload(situation, command, stagingId);
  },

  stageJobs: (situation) => {
    const { dice, uploads } = situation;
    const stagingId = dice.pick([...uploads.keys()]) ?? `upload ${situation.nowMs}`;
    const specs = dice.list(1, 3, () => someSpec(situation));
    if (situation.view.featureLevel >= 9) uploads.set(stagingId, [...(uploads.get(stagingId) ?? []), ...specs]);
    return { type: 'stageJobs', stagingId, specs };
  },

  cancelJob: (situation) => {
    const { dice } = situation;
    const job = someJob(situation, ({ state }) => !FINAL_JOB_STATES.has(state));
    return {
      type: 'cancelJob',
      jobId: idOf(situation, job),
      reason: dice.pick(['', 'nöt wanted\n']),
      ...(uses(situation, 14, 0.2) && { force: true }),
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
      ...(job?.parts !== undefined && retryOfChildren(situation, job)),
      ...retryOfJournal(situation, job),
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

  signalJob: (situation) => {
    const { dice } = situation;
    const workflow = someJob(situation, (job) => !FINAL_JOB_STATES.has(job.state) && waitSteps(job).length > 0);
    return {
      type: 'signalJob',
      jobId: idOf(situation, workflow),
      part: (workflow && dice.pick(waitSteps(workflow))) ?? 0,
      ...(dice.chance(0.3) && { key: dice.pick(['first', 'second']) }),
      rejected: dice.chance(0.25),
      data: dice.pick(['', '{"rows": 2, "files": ["a"]}']),
      reason: dice.pick(['', 'löoks good']),
      sender: 'alice@web1',
    };
  },
};

/** Submits one job with the worker that a leader has chosen for it. That worker may be unfit, outdated or unknown. */
function submissionWithWorker(situation: Situation): SubmitJobs {
  const { dice, view } = situation;
  const worker = dice.pick(view.workers());
  return {
    type: 'submitJobs',
    specs: [submittedSpec(situation)],
    idempotencyKey: dice.chance(0.3) ? 'key with worker' : '',
    proposedWorker: {
      workerId: worker?.workerId ?? 'nobody',
      workerIncarnation: seenRevision(situation, worker?.incarnation),
      ...(worker !== undefined && worker.activeAttempts >= worker.capacity && { prefetch: true }),
    },
  };
}

/** Submits the copy of a run, whose schedule may not exist. */
function copyOfRun(situation: Situation): SubmitJobs {
  const { dice } = situation;
  const schedule = { scheduleId: dice.pick(SCHEDULES), nominalMs: dice.integer(0, 5) * 1_000 };
  const spec = withInputs(submittedSpec(situation), { schedule, ...(dice.chance(0.8) && { date: '1970-01-01' }) });
  return { type: 'submitJobs', specs: [spec], idempotencyKey: '', isRun: true };
}

/** Makes a submission the last command of a large one. No job of a large submission has a unique key. */
function completeUpload(situation: Situation, command: SubmitJobs, stagingId: string): SubmitJobs {
  const uploaded = situation.uploads.get(stagingId) ?? [];
  situation.uploads.delete(stagingId);
  const specs = [someSpec(situation)];
  const hasher = new SpecsHasher();
  for (const spec of [...specs, ...uploaded]) hasher.add(spec);
  const staged = { stagingId, jobCount: uploaded.length, ...hasher.finish() };
  const untracedHash = { specsHashA: 1, specsHashB: uploaded.length };
  return { ...command, specs, staged, ...(uses(situation, 13, 0.3) && { untracedHash }) };
}

/** Picks a job as the history returns it, which is the record with which the job last left the state. */
function someRetiredJob({ dice, retired }: Situation): JobRecord | undefined {
  const jobId = dice.pick(retired.slice(-10).filter(({ part }) => part === undefined))?.jobId;
  return retired.findLast((job) => job.jobId === jobId);
}

/** Chooses what a retry of a workflow or an array runs again. */
function retryOfChildren(situation: Situation, parent: JobRecord): Partial<RetryJob> {
  const { dice } = situation;
  const isWorkflow = parent.spec.task.kind === 'workflow';
  const correction = isWorkflow &&
    uses(situation, 10, 0.4) && { corrected: correctionOf(situation, parent.spec), ...someSource(situation) };
  if (isWorkflow && uses(situation, 14, 0.3)) return { ...correction, markedSteps: [someChild(situation, parent)] };
  if (uses(situation, 13, 0.2)) return { ...correction, extraSteps: [someChild(situation, parent)] };
  if (dice.chance(0.5)) return { ...correction };
  const part = someChild(situation, parent);
  if (isWorkflow && !correction && uses(situation, 10, 0.3)) return { part, item: dice.integer(0, 1) };
  return { part, ...correction, ...(isWorkflow && uses(situation, 10, 0.3) && { failedItemsOnly: true }) };
}

function someChild({ dice }: Situation, { parts }: JobRecord): number {
  return dice.integer(0, Math.max(0, (parts?.size ?? 0) - 1));
}

function waitSteps({ spec }: JobRecord): number[] {
  return stepsOf(spec).flatMap(({ job }, index) => (job.task.kind === 'wait' ? [index] : []));
}
