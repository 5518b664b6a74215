// Handlers that start calls and select. Single random actions seldom add up to a race, so these follow a job's journal.
import type { AttemptEnd, JobRecord, JournalEntry } from '@synod/jobs';
import { proposalFor, SUCCESS } from '../cluster/assignments.js';
import type { Cluster } from '../cluster/cluster.js';
import { drawRacer, drawRaceWrites } from '../drawing/race-writes.js';
import { hasRoom, idOf, isFinished, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { SIGNAL_NAMES, TOPICS, WORKERS } from '../world.js';
import { action, rpcAction } from './action-type.js';
import type { ActionTypes, Weight } from './action-type.js';
import { writeJournal } from './workers.js';

const ENDS = {
  returns: SUCCESS,
  fails: { ...SUCCESS, outcome: 'failed' },
  restarts: { ...SUCCESS, outcome: 'failed', restarted: true },
} as const;

type Ending = keyof typeof ENDS | 'goesOn';

export const RACE_ACTIONS: ActionTypes = {
  submitRacer: rpcAction(
    'submitJob',
    (situation) => habitOf(situation) * (hasRoom(situation) ? 4 : 0.3),
    (situation) => ({ spec: drawRacer(situation) }),
  ),

  /** An attempt writes a few entries. It then suspends if it has an open select, and otherwise ends as drawn. */
  race: action({
    weight: weightFor(canRace, 16),
    draw(situation) {
      const { dice } = situation;
      const isResumed = dice.chance(0.7) && situation.jobs.some((job) => canRace(job) && hasRaced(job));
      const job = someJob(situation, (it) => canRace(it) && (hasRaced(it) || !isResumed));
      return {
        jobId: idOf(job),
        workerId: dice.pick(WORKERS),
        request: { writes: drawRaceWrites(situation, job?.journal) },
        suspends: dice.chance(0.85),
        ending: dice.pick<Ending>(['goesOn', 'goesOn', 'goesOn', 'returns', 'fails', 'restarts']),
      };
    },
    async run(cluster, { jobId, workerId: preferred, request, suspends, ending }) {
      const workerId = await assignIfReady(cluster, jobId, preferred);
      if (workerId === undefined) return;
      await writeJournal(cluster, workerId, request.writes?.map((write) => ({ ...write, attempt: { jobId } })) ?? []);
      const select = cluster.machine.job(jobId)?.journal?.entries.findLast(isOpenSelect);
      if (select !== undefined && suspends) await report(cluster, jobId, { ...ENDS.fails, suspendedOn: select.name });
      else if (ending !== 'goesOn') await report(cluster, jobId, ENDS[ending]);
    },
  }),

  finishCalledJob: action({
    weight: weightFor(isRunnableCall, 6),
    draw: (situation) => ({
      jobId: idOf(someJob(situation, isRunnableCall)),
      workerId: situation.dice.pick(WORKERS),
      ending: situation.dice.pick(['returns', 'fails'] as const),
    }),
    async run(cluster, { jobId, workerId, ending }) {
      await assignIfReady(cluster, jobId, workerId);
      await report(cluster, jobId, ENDS[ending]);
    },
  }),

  signalRacer: rpcAction('signalJob', weightFor(isRacing, 3), (situation) => ({
    jobId: `${idOf(someJob(situation, isRacing))}.${situation.dice.pick(SIGNAL_NAMES)}`,
  })),

  sendToRacer: rpcAction('sendMessage', weightFor(isRacing, 4), (situation) => ({
    jobId: idOf(someJob(situation, isRacing)),
    topic: situation.dice.pick(TOPICS),
  })),

  cancelRacer: rpcAction('cancelJob', weightFor(isRacing, 1), (situation) => ({
    jobId: idOf(someJob(situation, isRacing)),
  })),

  retryRacer: rpcAction('retryJob', weightFor(hasFinishedRacing, 5), (situation) => {
    const { dice } = situation;
    const job = someJob(situation, hasFinishedRacing);
    const fromEntry = dice.chance(0.5) ? dice.pickIfAny(job?.journal?.entries ?? [])?.name : undefined;
    const retriesParent = job?.part !== undefined && fromEntry === undefined && dice.chance(0.5);
    return { jobId: retriesParent ? job.part.parent : idOf(job), fromEntry };
  }),
};

/** Races keep their jobs busy, so half of the logs have none of these actions. */
function habitOf({ dice }: Situation): number {
  return dice.habit('races', [0, 0, 1, 4]);
}

function weightFor(suits: (job: JobRecord) => boolean, weight: number): Weight {
  return (situation) => (situation.jobs.some(suits) ? weight * habitOf(situation) : 0);
}

/** Returns the worker of the job's active attempt, if the job has one or can get one. */
async function assignIfReady(cluster: Cluster, jobId: string, workerId: string): Promise<string | undefined> {
  const job = cluster.machine.job(jobId);
  const worker = cluster.machine.worker(workerId);
  if (job?.state === 'ready' && worker !== undefined) {
    const assignment = { jobId, jobRevision: job.revision, ...proposalFor(worker) };
    await cluster.propose({ type: 'assignJobs', assignments: [assignment] });
  }
  return activeAttemptOf(cluster, jobId)?.workerId;
}

async function report(cluster: Cluster, jobId: string, end: AttemptEnd): Promise<void> {
  const active = activeAttemptOf(cluster, jobId);
  if (active === undefined) return;
  const { attempt, fencingToken, workerId, workerIncarnation: incarnation } = active;
  const reports = [{ jobId, attempt, fencingToken, startedAtMs: undefined, finishedAtMs: undefined, end }];
  await cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports });
}

function activeAttemptOf({ machine }: Cluster, jobId: string): JobRecord['attempts'][number] | undefined {
  return machine.job(jobId)?.attempts.find(({ end }) => end === undefined);
}

function isOpenSelect({ kind, state }: JournalEntry): boolean {
  return state === 'waiting' && (kind === 'select' || kind === 'cancelCall');
}

function canRace(job: JobRecord): boolean {
  return !isFinished(job) && job.state !== 'waiting' && job.spec.task.kind === 'handler' && job.parts === undefined;
}

function isRunnableCall(job: JobRecord): boolean {
  return job.calledBy !== undefined && canRace(job);
}

function hasRaced({ journal }: JobRecord): boolean {
  return journal?.needsV3 === true;
}

function isRacing(job: JobRecord): boolean {
  return hasRaced(job) && !isFinished(job);
}

function hasFinishedRacing(job: JobRecord): boolean {
  return hasRaced(job) && isFinished(job);
}
