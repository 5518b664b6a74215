import type { RateLimit } from '@synod/jobs';
import { command } from '../clients/command.js';
import type { CountEvent, LearnedEntry, Workload, WorkloadClients } from '../workload.js';
import { KeyChecker } from '../key-settings/key-checker.js';

const queue = 'customers';
const KEYS = ['customer-1', 'customer-2', 'customer-3', 'customer-4'];
/** No worker has a lower capacity, so a worker has room whenever the queue has. */
const MAX_RUNNING = 6;
/** A key with this many ready jobs gets no more. */
const MAX_READY = 6;
const RATES: readonly (RateLimit | undefined)[] = [
  undefined,
  undefined,
  { tokens: 1, perMs: 1_500, burst: 2 },
  { tokens: 3, perMs: 1_000, burst: 1 },
];
/** The time after the last fault in which a leader is elected, and the workers reconnect. */
const RECOVERY_MS = 10_000;
const CALM_MS = 15_000;

/** Keeps a few keys busy, and changes their limits and pauses at random: first under faults, and then without. */
export class KeySettingsWorkload implements Workload {
  private readonly checkers: readonly KeyChecker[];
  private phase: 'faults' | 'calm' | 'over' = 'faults';
  private calmSinceMs: number | undefined;

  constructor(event: CountEvent) {
    this.checkers = KEYS.map((limitKey) => new KeyChecker(queue, limitKey, event));
  }

  learn(entry: LearnedEntry): void {
    if (this.phase !== 'faults') {
      this.calmSinceMs ??= entry.timeMs;
      for (const checker of this.checkers) checker.checkWait(entry.timeMs, this.calmSinceMs);
    }
    for (const checker of this.checkers) checker.learn(entry);
    const running = this.checkers.reduce((sum, { model }) => sum + model.running.size, 0);
    for (const checker of this.checkers) checker.checkRoom(entry, running < MAX_RUNNING);
  }

  async run(clients: WorkloadClients): Promise<void> {
    const isFair = clients.random.chance(0.5);
    await setQueue(clients, isFair);
    const [jobIds] = await Promise.all([
      this.keepSubmitting(clients),
      this.keepChanging(clients, () => setQueue(clients, isFair), 8_000),
      ...KEYS.map((limitKey) => this.keepChanging(clients, () => changeKey(clients, limitKey), 3_000)),
      this.followPhases(clients),
    ]);
    for (const limitKey of KEYS) await clients.call('resetQueueKey', { queue, limitKey });
    await clients.untilFinished(jobIds);
  }

  private async followPhases({ wait, isStopped }: WorkloadClients): Promise<void> {
    while (!isStopped()) await wait(100);
    await wait(RECOVERY_MS);
    this.phase = 'calm';
    await wait(CALM_MS);
    this.phase = 'over';
  }

  private async keepSubmitting({ submit, wait, random }: WorkloadClients): Promise<string[]> {
    const jobIds: string[] = [];
    while (this.phase !== 'over') {
      const { limitKey, ready } = random.pick(this.checkers).model;
      if (ready.size < MAX_READY) {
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
    while (this.phase !== 'over') {
      await clients.wait(clients.random.between(0, maxGapMs));
      await change();
    }
  }
}

function setQueue({ call, random }: WorkloadClients, fair: boolean): Promise<unknown> {
  const limitsOfKeys = { maxRunningPerKey: random.pick([2, 3]), ratePerKey: random.pick(RATES) };
  return call('setQueue', { queue, settings: { fair, maxRunning: MAX_RUNNING, ...limitsOfKeys } });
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
