import type { ObservedEntry } from '../../../checkers/observed-entry.js';
import type { CountEvent } from '../../../common/counts.js';
import { decodePayload, encodePayload } from '../program.js';
import type { DurableContext, Program, ProgramHost, ProgramUsers } from '../program.js';
import { DURABLE_QUEUE, jobSettings } from '../scripts.js';
import { RaceChecker } from './race-checker.js';
import { RaceAttempt, randomRace, runEntrant } from './race-handler.js';
import { RACE_HANDLER, RaceModel, ROUNDS, SIGNALS, TOPIC } from './race-model.js';

const MEAN_PAUSE_MS = 1_200;
const POLL_MS = 200;

/** Jobs that race calls against signals and messages, with users who also cancel them and retry them from a select. */
export class Races implements Program {
  readonly handlerName = RACE_HANDLER;
  readonly isOfferedByAllWorkers = false;
  private readonly model: RaceModel;
  private readonly checker: RaceChecker;

  constructor(count: CountEvent) {
    this.model = new RaceModel(count);
    this.checker = new RaceChecker(this.model, count);
  }

  handle(context: DurableContext, host: ProgramHost): Promise<object | void> {
    const isRace = 'entrants' in (decodePayload(context.payload) as object);
    return isRace ? new RaceAttempt(context, host, this.checker).run() : runEntrant(context, host);
  }

  learn(entry: ObservedEntry): void {
    this.model.learn(entry);
  }

  async use(users: ProgramUsers): Promise<void> {
    const { random, wait, isStopped } = users;
    const owners: Promise<void>[] = [];
    while (!isStopped()) {
      owners.push(this.own(users, owners.length));
      await wait(random.between(0, 2 * MEAN_PAUSE_MS));
    }
    await Promise.all(owners);
  }

  async finish({ api, untilFinished }: ProgramUsers): Promise<void> {
    const { model, checker } = this;
    await untilFinished([...model.races.keys()]);
    await untilFinished([...model.entrants.keys()]);
    for (const race of model.races.values()) {
      const journal = (await api.call('GetJob', { jobId: race.jobId }))?.job?.journal;
      if (journal && race.state === 'succeeded') checker.succeeded(race, journal.unreadCount ?? 0);
    }
  }

  private async own(users: ProgramUsers, number: number): Promise<void> {
    const { api, random, wait, isStopped } = users;
    const spec = {
      handler: { handler: RACE_HANDLER, payload: encodePayload(randomRace(random)) },
      queue: DURABLE_QUEUE,
      waitForWorker: true,
      ...jobSettings({ maxAttempts: 2 }),
    };
    const jobId = (await api.call('SubmitJobs', { specs: [spec], idempotencyKey: `race-${number}` }))?.jobIds[0];
    if (jobId === undefined) return;
    await this.intervene(users, jobId);
    while (!isStopped() && this.model.races.get(jobId)?.state === undefined) await wait(POLL_MS);
    if (!isStopped()) await this.retry(users, jobId);
  }

  /** Sends some signals and messages at random times, and sometimes cancels the job. */
  private async intervene({ api, random, wait }: ProgramUsers, jobId: string): Promise<void> {
    const sometimes = async (chance: number, request: () => Promise<unknown>) => {
      if (!random.chance(chance)) return;
      await wait(random.pick([0, random.between(0, 3_000)]));
      await request();
    };
    const signal = (name: string) => api.call('SignalJob', { jobId: `${jobId}.${name}`, data: `"${jobId} ${name}"` });
    const send = (number: number) =>
      api.call('SendMessage', { jobId, topic: TOPIC, data: `${number}`, idempotencyKey: `${jobId}-${number}` });
    await Promise.all([
      ...SIGNALS.map((name) => sometimes(0.4, () => signal(name))),
      ...[1, 2, 3].map((number) => sometimes(0.5, () => send(number))),
      sometimes(0.15, () => api.call('CancelJob', { jobId, reason: 'simulated' })),
    ]);
  }

  /** A plain retry of a success would start over, so a job that has succeeded is retried from one of its entries. */
  private async retry({ api, random }: ProgramUsers, jobId: string): Promise<void> {
    const job = (await api.call('GetJob', { jobId }))?.job;
    if (!job) return;
    const isPlain = job.state !== 'JOB_STATE_SUCCEEDED' && random.chance(0.7);
    const from = isPlain ? {} : { fromEntry: random.pick([...ROUNDS, 'finish']) };
    // The journal may lack the entry that the retry names.
    await api.attempt('RetryJob', { jobId, ifRevision: job.revision, ...from });
  }
}
