import type { RateLimit } from '@synod/jobs';
import { command } from '../clients/command.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload, WorkloadClients } from '../workload.js';
import type { Models } from '../../checkers/all-checkers.js';
import type { LogChecker } from '../../checkers/log-checker.js';
import { expectThat } from '../../common/violation.js';
import { MIN_CAPACITY, WaitChecker } from './wait-checker.js';
import type { KnownJob } from '../../checkers/jobs/job-model.js';
import { allowanceIn, queueLimit } from '../../checkers/limits/limit-rules.js';

const queue = 'customers';
const KEYS = ['customer-1', 'customer-2', 'customer-3', 'customer-4'];
/** A key with this many ready jobs gets no more. */
const MAX_READY = 6;
const RATES: readonly (RateLimit | undefined)[] = [
  undefined,
  undefined,
  { tokens: 1, perMs: 1_500, burst: 2 },
  { tokens: 3, perMs: 1_000, burst: 1 },
];

/** Keeps a few keys busy, and changes their limits and pauses at random: first under faults, and then without. */
export class KeySettingsWorkload implements Workload {
  readonly checkers: readonly LogChecker[];
  private readonly waits: WaitChecker;

  constructor(
    private readonly models: Models,
    event: CountEvent,
  ) {
    this.waits = new WaitChecker(models, event);
    this.checkers = [this.waits, { learn: (entry) => this.checkOffers(entry) }];
  }

  async run(clients: WorkloadClients): Promise<void> {
    const isFair = clients.random.chance(0.5);
    await setQueue(clients, isFair);
    const [jobIds] = await Promise.all([
      this.keepSubmitting(clients),
      this.keepChanging(clients, () => setQueue(clients, isFair), 8_000),
      ...KEYS.map((limitKey) => this.keepChanging(clients, () => changeKey(clients, limitKey), 3_000)),
      this.waits.followPhases(clients),
    ]);
    for (const limitKey of KEYS) await clients.call('resetQueueKey', { queue, limitKey });
    await clients.untilFinished(jobIds);
  }

  /** Even while faults strike, the planner must see a job of each key that has room. */
  private checkOffers({ view, timeMs }: ObservedEntry): void {
    // A pause ends, and a token arrives, only when the leader has fired the timer.
    if ((view.nextDueMs ?? Infinity) <= timeMs) return;
    const offered = [...view.readyClasses()].flatMap((readyClass) => [...readyClass.jobs()]);
    for (const limitKey of KEYS) {
      const ready = this.readyOf(limitKey);
      const allowance = allowanceIn(this.models.limits.limits, queueLimit(queue), limitKey);
      if (ready.length === 0 || allowance === undefined || this.waits.roomAtMs(allowance) > timeMs) continue;
      const isOffered = ready.some((job) => offered.some(({ jobId }) => jobId === job.jobId));
      expectThat(isOffered, 'a key with room is offered to the planner', limitKey);
    }
  }

  private readyOf(limitKey: string): KnownJob[] {
    return this.waits.ready.filter(({ spec }) => spec?.limitKey === limitKey);
  }

  private async keepSubmitting({ submit, wait, random }: WorkloadClients): Promise<string[]> {
    const jobIds: string[] = [];
    while (this.waits.phase !== 'over') {
      const limitKey = random.pick(KEYS);
      if (this.readyOf(limitKey).length < MAX_READY) {
        const create = () => command(queue, random.integer(20, 1_500), { limitKey });
        const answer = await submit(Array.from({ length: random.integer(1, 5) }, create));
        jobIds.push(...(answer?.jobIds ?? []));
      }
      await wait(random.between(0, 600));
    }
    return jobIds;
  }

  private async keepChanging(
    clients: WorkloadClients,
    change: () => Promise<unknown>,
    maxGapMs: number,
  ): Promise<void> {
    while (this.waits.phase !== 'over') {
      await clients.wait(clients.random.between(0, maxGapMs));
      await change();
    }
  }
}

function setQueue({ call, random }: WorkloadClients, fair: boolean): Promise<unknown> {
  const limitsOfKeys = { maxRunningPerKey: random.pick([2, 3]), ratePerKey: random.pick(RATES) };
  return call('setQueue', { queue, settings: { fair, maxRunning: MIN_CAPACITY, ...limitsOfKeys } });
}

function changeKey({ call, random }: WorkloadClients, limitKey: string): Promise<unknown> {
  const key = { queue, limitKey };
  const setLimits = () =>
    call('setQueueKey', { ...key, limits: { maxRunning: random.pick([undefined, 1, 4]), rate: random.pick(RATES) } });
  const pauseForAWhile = () => call('pauseQueueKey', { ...key, forMs: random.pick([0, 300, 1_500, 4_000]) });
  const pause = () => call('pauseQueueKey', key);
  const resume = () => call('resumeQueueKey', key);
  const reset = () => call('resetQueueKey', key);
  return random.pick([setLimits, setLimits, setLimits, pauseForAWhile, pauseForAWhile, pause, resume, resume, reset])();
}
