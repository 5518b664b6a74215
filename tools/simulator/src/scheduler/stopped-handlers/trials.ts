import { once } from 'node:events';
import { CallFailed, JobCancelled } from '@synod/client';
import type { WireJobSpecInput } from '@synod/wire';
import { decodePayload, encodePayload } from '../durable/program.js';
import type { DurableContext, Program, ProgramHost, ProgramUsers } from '../durable/program.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { OrderChecker } from './order-checker.js';
import { SUCCESSORS } from './trial.js';
import type { Trial, TrialPayload } from './trial.js';

const HANDLER = 'stubborn';
const SETTINGS = { queue: 'stubborn', waitForWorker: true, killGraceMs: 200, lostAfterMs: 3_000 };
/** A clean-up's wait is as long as its timeout, and must outlast every handler. */
const CLEAN_UP_TIMEOUT_MS = 300_000;
const TIMEOUT_MS = 600;
/** How long a handler works if nothing stops it. */
const WORK_MS = 4_000;
const MEAN_PAUSE_MS = 250;
const POLL_MS = 100;

/** Handlers that ignore their signals, each with a successor, and the users who stop them. */
export class Trials implements Program {
  readonly handlerName = HANDLER;
  readonly isOfferedByAllWorkers = true;
  private readonly checker: OrderChecker;
  private readonly jobIds: string[] = [];

  constructor(count: CountEvent) {
    this.checker = new OrderChecker(count);
  }

  async handle(context: DurableContext, host: ProgramHost): Promise<void> {
    const { trial, role } = decodePayload(context.payload) as TrialPayload;
    const work = () => this.work(trial, context, host);
    const undo = () => host.checked(() => this.checker.successorBegins(trial));
    if (role === 'work') return work();
    if (role === 'undo') return undo();
    if (role === 'either') return (this.checker.workOf(trial) ?? context.jobId) === context.jobId ? work() : undo();
    try {
      if (role === 'workAndCleanUp') await context.step('work', work);
      else await context.call('work', workSpec(trial, 'work'));
    } catch (error) {
      if (error instanceof JobCancelled || error instanceof CallFailed) await context.step('undo', undo);
      throw error;
    }
  }

  learn(entry: ObservedEntry): void {
    this.checker.learn(entry);
    for (const event of entry.events) if (event.type === 'jobSubmitted') this.jobIds.push(event.jobId);
  }

  async use(users: ProgramUsers): Promise<void> {
    const { random, wait, isStopped } = users;
    const trials: Promise<void>[] = [];
    while (!isStopped()) {
      const trial: Trial = {
        number: trials.length,
        successor: random.pick(SUCCESSORS),
        lingersMs: random.pick([0, 800, 800, 2_500, 15_000]),
        isStoppedByTimeout: random.chance(0.4),
      };
      trials.push(this.run(users, trial));
      await wait(random.between(0, 2 * MEAN_PAUSE_MS));
    }
    await Promise.all(trials);
  }

  finish({ untilFinished }: ProgramUsers): Promise<void> {
    return untilFinished([...this.jobIds]);
  }

  private async work(trial: Trial, { jobId, signal }: DurableContext, { wait }: ProgramHost): Promise<void> {
    this.checker.workBegins(trial, jobId);
    if (!signal.aborted) await Promise.race([once(signal, 'abort'), wait(WORK_MS)]);
    if (signal.aborted) await wait(trial.lingersMs);
    this.checker.workReturns(jobId);
    signal.throwIfAborted();
  }

  private async run(users: ProgramUsers, trial: Trial): Promise<void> {
    const { api, random, wait, isStopped } = users;
    const { successor } = trial;
    const firstId = await submit(users, trial, 'first');
    if (firstId === undefined) return;
    while (!isStopped() && this.checker.workOf(trial) === undefined) await wait(POLL_MS);
    const jobId = this.checker.workOf(trial);
    if (jobId === undefined) return;
    const needsNextJob = successor === 'nextOfKey' || successor === 'nextRun';
    if (needsNextJob && (await submit(users, trial, 'next')) !== undefined) this.checker.nextJobAccepted(trial);
    if (!trial.isStoppedByTimeout && successor !== 'nextRun') {
      await api.call('CancelJob', { jobId: successor === 'caller' ? jobId : firstId });
    }
    // Force would abort a clean-up, and not only its wait.
    if (successor === 'cleanUp' || !random.chance(0.2)) return;
    await wait(random.between(0, 1_500));
    await api.call('CancelJob', { jobId, force: true });
  }
}

/** Submits a job of the trial, and returns its id unless the request has failed. */
async function submit({ api }: ProgramUsers, trial: Trial, which: 'first' | 'next'): Promise<string | undefined> {
  const idempotencyKey = `${which}-${trial.number}`;
  const spec = specOf(trial);
  if (trial.successor !== 'nextRun')
    return (await api.call('SubmitJobs', { specs: [spec], idempotencyKey }))?.jobIds[0];
  const scheduleId = `trial-${trial.number}`;
  const schedule = { timing: { onRequest: true }, overlap: 'OVERLAP_POLICY_CANCEL_OTHER', job: spec } as const;
  if (which === 'first') await api.call('SetSchedule', { scheduleId, spec: schedule });
  return (await api.call('TriggerSchedule', { scheduleId, idempotencyKey }))?.jobId;
}

function specOf(trial: Trial): WireJobSpecInput {
  switch (trial.successor) {
    case 'cleanUp':
      return { ...workSpec(trial, 'workAndCleanUp'), cleanUpTimeoutMs: CLEAN_UP_TIMEOUT_MS };
    case 'caller':
      return { ...handlerSpec(trial, 'callAndUndo'), cleanUpTimeoutMs: CLEAN_UP_TIMEOUT_MS };
    case 'nextOfKey':
      return { ...workSpec(trial, 'either'), uniqueKey: `trial-${trial.number}` };
    case 'nextRun':
      return workSpec(trial, 'either');
    case 'alwaysStep': {
      const work = { name: 'work', job: workSpec(trial, 'work') };
      const undo = { name: 'undo', job: handlerSpec(trial, 'undo'), needs: { work: 'finished' }, always: true };
      return { queue: SETTINGS.queue, workflow: { steps: [work, undo] } };
    }
  }
}

function workSpec(trial: Trial, role: TrialPayload['role']) {
  const timeout = trial.isStoppedByTimeout && { startToCloseTimeoutMs: TIMEOUT_MS };
  return { ...handlerSpec(trial, role), ...timeout, maxLostAttempts: 1 };
}

function handlerSpec(trial: Trial, role: TrialPayload['role']) {
  return { ...SETTINGS, maxLostAttempts: 20, handler: { handler: HANDLER, payload: encodePayload({ trial, role }) } };
}
