import { jobSpecToWire } from '@synod/contracts';
import { addDays, isSchedulable, stepsOf, utcDateAt } from '@synod/jobs';
import type { Command, JobRecord } from '@synod/jobs';
import { FAILURE, proposalFor, SUCCESS } from '../cluster/assignments.js';
import type { Cluster } from '../cluster/cluster.js';
import { callRpc } from '../cluster/rpcs.js';
import type { RpcName } from '../cluster/rpcs.js';
import { drawPipeline } from '../drawing/pipeline-specs.js';
import { hasRoom, idOf, isFinished, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { KEYS, PIPELINES, START_MS, WORKERS } from '../world.js';
import { action } from './action-type.js';
import type { ActionType, ActionTypes } from './action-type.js';

/** The team works on these few days, so that its runs keep meeting. They span the end of a year. */
const DATES = [-3, -2, -1].map((days) => addDays(utcDateAt(START_MS), days));

/** What a team does with schedules that wait for each other. These actions occur only in logs with pipelines. */
export const PIPELINE_ACTIONS: ActionTypes = {
  setPipeline: request(
    'setSchedule',
    (situation) => (firstMissing(situation) === undefined ? 1 : 60),
    (situation) => {
      const scheduleId = firstMissing(situation) ?? situation.dice.pick(PIPELINES);
      return { scheduleId, spec: drawPipeline(situation, scheduleId) };
    },
  ),

  deletePipeline: request(
    'deleteSchedule',
    () => 0.4,
    ({ dice }) => ({ scheduleId: dice.pick(PIPELINES) }),
  ),

  fillPipeline: request('backfillSchedule', whileFewRuns(20), (situation) => ({
    ...somePeriod(situation),
    missing: true,
    maxRunning: situation.dice.pick([0, 3]),
  })),

  rerunPipeline: request('backfillSchedule', whileFewRuns(4), (situation) => ({
    ...somePeriod(situation),
    ...(situation.dice.chance(0.1) && { params: { p0: '2' } }),
    ...(situation.dice.chance(0.3) && { overlap: 'OVERLAP_POLICY_ALLOW_ALL' }),
  })),

  repairPipeline: request('backfillSchedule', whileFewRuns(2), (situation) => ({
    ...somePeriod(situation),
    downstream: true,
    dryRun: situation.dice.chance(0.1),
    idempotencyKey: situation.dice.pick(['', '', ...KEYS]),
  })),

  triggerPipeline: request('triggerSchedule', whileFewRuns(1.5), ({ dice }) => ({
    scheduleId: dice.pick(PIPELINES),
    ...(dice.chance(0.8) && { date: dice.pick(DATES) }),
  })),

  copyPipelineRun: request('resubmitJob', whileFewRuns(1), (situation) => ({
    jobId: idOf(someRun(situation, isFinished)),
  })),

  retryPipelineRun: request(
    'retryJob',
    () => 6,
    (situation) => {
      const { dice } = situation;
      const run = someRun(situation, dice.chance(0.6) ? hasFailed : isFinished);
      const jobId = dice.chance(0.4) ? nameOfStep(situation, run) : idOf(run);
      return { jobId, ...(run !== undefined && dice.chance(0.1) && { spec: jobSpecToWire(run.spec) }) };
    },
  ),

  markPipelineStep: request(
    'retryJob',
    () => 3,
    (situation) => {
      const run = someRun(situation, hasFailed);
      const failed = run?.parts?.notes.filter(({ reason }) => reason !== '') ?? [];
      const step = run && stepsOf(run.spec)[situation.dice.pickIfAny(failed)?.index ?? 0];
      return { jobId: idOf(run), markSucceeded: [step?.name ?? 'work0'] };
    },
  ),

  cancelPipelineRun: request(
    'cancelJob',
    (situation) => (hasRoom(situation) ? 2 : 4),
    (situation) => {
      const run = someRun(situation, (job) => !isFinished(job));
      return { jobId: situation.dice.chance(0.2) ? nameOfStep(situation, run) : idOf(run) };
    },
  ),

  signalPipelineWait: request(
    'signalJob',
    () => 2,
    (situation) => ({
      jobId: `${idOf(someRun(situation, (job) => !isFinished(job)))}.wait${situation.dice.pick([0, 0, 1])}`,
      reject: situation.dice.chance(0.15),
    }),
  ),

  // A run is outdated only after several others have succeeded, which takes workers that get things done.
  workThroughJobs: action({
    weight: ({ hasPipelines }) => (hasPipelines ? 120 : 0),
    draw: ({ dice }) => ({
      workerId: dice.pick(WORKERS),
      fails: dice.chance(dice.habit('failures in pipelines', [0.05, 0.15])),
    }),
    run: (cluster, { workerId, fails }) =>
      Promise.all(commandsOfWorker(cluster, workerId, fails).map((command) => cluster.propose(command))),
  }),
};

/** Ends the worker's attempts, the first of them with a failure if it `fails`, and gives it all jobs that are ready. */
function commandsOfWorker({ machine, step }: Cluster, workerId: string, fails: boolean): readonly Command[] {
  const worker = machine.worker(workerId);
  if (worker === undefined) return [];
  const reports = machine.activeAttempts(workerId).map(({ jobId, attempt, fencingToken }, index) => ({
    jobId,
    attempt,
    fencingToken,
    startedAtMs: step.atMs,
    finishedAtMs: step.atMs,
    end: fails && index === 0 ? FAILURE : SUCCESS,
  }));
  const ready = isSchedulable(worker) ? [...machine.readyClasses()].flatMap((jobs) => [...jobs.jobs()]) : [];
  const proposal = proposalFor({ ...worker, activeAttempts: 0 });
  const assignments = ready.map(({ jobId, revision }) => ({ jobId, jobRevision: revision, ...proposal }));
  const commands: Command[] = [];
  if (reports.length > 0) commands.push({ type: 'reportAttempts', workerId, incarnation: worker.incarnation, reports });
  if (assignments.length > 0) commands.push({ type: 'assignJobs', assignments });
  return commands;
}

/** A request that has only the fields that `draw` gives it. */
function request(
  name: RpcName,
  weight: (situation: Situation) => number,
  draw: (situation: Situation) => object,
): ActionType {
  return action({
    weight: (situation) => (situation.hasPipelines ? weight(situation) : 0),
    draw: (situation) => ({ request: draw(situation) }),
    run: ({ rpcs }, input) => callRpc(rpcs, name, input.request),
  });
}

/** The weight of an action that adds runs. Runs that only wait for their days leave the workers idle, so they don't count. */
function whileFewRuns(weight: number): (situation: Situation) => number {
  return ({ view }) => {
    const { ready, assigned, waiting } = view.counts();
    return ready + assigned < 6 && waiting < 24 ? weight : weight / 8;
  };
}

function firstMissing({ view }: Situation): string | undefined {
  return PIPELINES.find((scheduleId) => view.schedule(scheduleId) === undefined);
}

/** Picks a schedule, and one of its days, all of its days, or the first half of a day. */
function somePeriod({ dice }: Situation) {
  const date = dice.pick(DATES);
  const period = dice.pick([
    { from: date, through: date },
    { from: date, through: date },
    { from: date, through: `${date}T11:00` },
    { from: DATES[0], through: DATES.at(-1) },
  ]);
  return { scheduleId: dice.pick(PIPELINES), ...period };
}

function someRun(situation: Situation, suits: (run: JobRecord) => boolean): JobRecord | undefined {
  return someJob(situation, (job) => PIPELINES.includes(job.firing?.scheduleId ?? '') && suits(job));
}

function hasFailed(run: JobRecord): boolean {
  return isFinished(run) && run.state !== 'succeeded';
}

function nameOfStep({ dice }: Situation, run: JobRecord | undefined): string {
  const step = dice.pickIfAny(run === undefined ? [] : stepsOf(run.spec));
  return step === undefined ? idOf(run) : `${idOf(run)}.${step.name}`;
}
