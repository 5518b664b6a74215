import { jobSpecToWire } from '@synod/contracts';
import { withStoredData } from '@synod/jobs';
import type { JobRecord, SendMessage } from '@synod/jobs';
import { proposalFor, SUCCESS } from '../cluster/assignments.js';
import type { Cluster } from '../cluster/cluster.js';
import { drawMessage, editMessage } from '../drawing/draw-message.js';
import type { Message } from '../drawing/draw-message.js';
import { idOf, isFinished, someJob } from '../drawing/situation.js';
import type { Situation } from '../drawing/situation.js';
import { KEYS, VALUES, WORKERS } from '../world.js';
import { action, ifAnyJob, rpcAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';
import { hasUnfinishedHandlers, jobOrChild } from './jobs.js';

const CONSUMER_ENDS = {
  returns: SUCCESS,
  fails: { ...SUCCESS, outcome: 'failed' },
  restarts: { ...SUCCESS, outcome: 'failed', restarted: true },
} as const;

interface ConsumerRound {
  readonly jobId: string;
  readonly workerId: string;
  readonly ending: keyof typeof CONSUMER_ENDS;
}

interface Burst {
  readonly jobId: string;
  readonly burstId: number;
}

/** One more message than fits into a mailbox inline. */
const BURST_MESSAGES = 5;
const BURST_DATA_BYTES = 60_000;

export const MESSAGE_ACTIONS: ActionTypes = {
  sendToJob: rpcAction('sendMessage', ifAnyJob(hasUnfinishedHandlers, 5), (situation) => ({
    jobId: jobOrChild(situation, hasUnfinishedHandlers),
  })),

  sendByKey: rpcAction('sendMessage', 3, (situation) => {
    const job = someJob(situation, isConsumer);
    const isRepeated = job !== undefined && isConsumer(job) && situation.dice.chance(0.7);
    return { spec: isRepeated ? editMessage(situation, 'JobSpec', jobSpecToWire(job.spec)) : newConsumer(situation) };
  }),

  fillMailbox: action({
    weight: ifAnyJob(hasUnfinishedHandlers, 0.3),
    draw: (situation): Burst => ({
      jobId: idOf(someJob(situation, hasUnfinishedHandlers)),
      burstId: situation.dice.nextUint32(),
    }),
    run: fillMailbox,
  }),

  consume: action({
    weight: ifAnyJob(hasBacklog, 8),
    draw: (situation): ConsumerRound => ({
      jobId: idOf(someJob(situation, hasBacklog)),
      workerId: situation.dice.pick(WORKERS),
      ending: situation.dice.pick(['returns', 'returns', 'fails', 'restarts'] as const),
    }),
    run: consume,
  }),
};

/** Sends messages as a coordinator with a value store does. One of the world's values stands for the stored data. */
async function fillMailbox(cluster: Cluster, { jobId, burstId }: Burst): Promise<void> {
  for (let index = 0; index < BURST_MESSAGES; index += 1) {
    const data = JSON.stringify(`${burstId}-${index}`.padEnd(BURST_DATA_BYTES));
    const message: SendMessage = { type: 'sendMessage', jobId, topic: 'bulk', data, idempotencyKey: '' };
    const reply = await cluster.propose({ ...message, storable: true });
    if (reply.type !== 'refused') continue;
    if (reply.refusal.code !== 'valueNotUploaded') return;
    await cluster.propose(withStoredData(message, VALUES[0]));
  }
}

/** Runs an attempt that receives one message. Single random actions seldom add up to that. */
async function consume(cluster: Cluster, { jobId, workerId: preferred, ending }: ConsumerRound): Promise<void> {
  const job = cluster.machine.job(jobId);
  const worker = cluster.machine.worker(preferred);
  if (job === undefined || worker === undefined || !hasBacklog(job)) return;
  await cluster.propose({
    type: 'assignJobs',
    assignments: [{ jobId, jobRevision: job.revision, ...proposalFor(worker) }],
  });
  const latest = cluster.machine.job(jobId)?.attempts.at(-1);
  if (latest === undefined) return;
  const { attempt, fencingToken, workerId, workerIncarnation: incarnation } = latest;
  const ref = { jobId, attempt, fencingToken };
  const entry = { kind: 'receive', name: 'next', topics: [], max: 1 } as const;
  await cluster.propose({ type: 'writeJournal', workerId, incarnation, writes: [{ ...ref, entry }] });
  const report = { ...ref, startedAtMs: undefined, finishedAtMs: undefined, end: CONSUMER_ENDS[ending] };
  await cluster.propose({ type: 'reportAttempts', workerId, incarnation, reports: [report] });
}

function hasBacklog(job: JobRecord): boolean {
  return isConsumer(job) && job.state !== 'waiting' && (job.journal?.mailbox?.length ?? 0) > 1;
}

function isConsumer(job: JobRecord): boolean {
  return !isFinished(job) && job.spec.task.kind === 'handler' && job.spec.uniqueKey !== undefined;
}

function newConsumer(situation: Situation): Message {
  const spec = editMessage(situation, 'JobSpec', { handler: drawMessage(situation, 'HandlerTask') });
  const { dice } = situation;
  const declaration = dice.pick([{}, {}, { consumer: true }, { uniqueForMs: dice.pick([100, 1_000, 60_000]) }]);
  return { ...spec, ...declaration, uniqueKey: dice.pick(KEYS) };
}
