import type { RateLimit } from '@synod/jobs';
import type { SeededRandom } from '@synod/testkit';
import type { WireJobSpecInput } from '@synod/wire';
import { ApiClient } from '../all-features/api-client.js';
import { commandLine } from '../workers/process-table.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload, WorkloadClients } from '../workload.js';
import { WaitChecker, WORKERLESS_QUEUE } from './wait-checker.js';
import type { Models } from '../../checkers/all-checkers.js';
import type { LogChecker } from '../../checkers/log-checker.js';

const SERVED_QUEUES = ['mail', 'reports', 'webhooks'];
const QUEUES = [...SERVED_QUEUES, WORKERLESS_QUEUE];
const LIMITS = ['customers', 'server'];
const KEYS = ['acme', 'globex'];
/** A queue with this many ready jobs gets no more. */
const MAX_READY = 5;
const RATES: readonly (RateLimit | undefined)[] = [
  undefined,
  undefined,
  undefined,
  { tokens: 3, perMs: 2_000, burst: 2 },
  { tokens: 3, perMs: 1_000, burst: 1 },
];
const PAUSES_MS = [0, 300, 1_500, 3_000];

interface Scene extends WorkloadClients {
  readonly api: ApiClient;
}

/** Keeps a few queues busy, and changes their named limits and pauses at random: first under faults, and then without. */
export class NamedLimitsWorkload implements Workload {
  readonly checkers: readonly LogChecker[];
  private readonly waits: WaitChecker;

  constructor(
    private readonly models: Models,
    private readonly event: CountEvent,
  ) {
    this.waits = new WaitChecker(models, event);
    this.checkers = [this.waits];
  }

  async run(clients: WorkloadClients): Promise<void> {
    const scene = { ...clients, api: new ApiClient(clients, this.event) };
    await Promise.all([
      this.waits.followPhases(scene),
      this.repeat(scene, 400, () => this.submit(scene)),
      this.repeat(scene, 2_000, () => changeQueue(scene)),
      ...LIMITS.map((name) => this.repeat(scene, 3_000, () => changeLimit(scene, name))),
      ...LIMITS.map((name) => this.repeat(scene, 2_500, () => changeKey(scene, name))),
    ]);
    await this.drain(scene);
  }

  private async repeat({ wait, random }: Scene, maxGapMs: number, act: () => Promise<unknown>): Promise<void> {
    while (this.waits.phase !== 'over') {
      await act();
      await wait(random.between(0, maxGapMs));
    }
  }

  private async submit({ api, random }: Scene): Promise<void> {
    const queue = random.pick(QUEUES);
    if (this.waits.ready.filter((job) => job.queue === queue).length >= MAX_READY) return;
    const specs = Array.from({ length: random.pick([1, 1, 4]) }, () => someJob(random, queue));
    await api.call('SubmitJobs', { specs });
  }

  /** Only the pauses end. The counts and rates stay, and so do the jobs without a worker, until all others have run. */
  private async drain({ api, untilFinished }: Scene): Promise<void> {
    for (const queue of SERVED_QUEUES) await api.call('ResumeQueue', { queue });
    for (const name of LIMITS) {
      await api.call('ResumeLimit', { name });
      for (const limitKey of KEYS) await api.call('ResumeLimitKey', { name, limitKey });
    }
    const jobs = [...this.models.jobs.all.values()];
    await untilFinished(jobs.flatMap(({ jobId, queue }) => (queue === WORKERLESS_QUEUE ? [] : jobId)));
    for (const { jobId } of this.waits.ready) await api.call('CancelJob', { jobId });
  }
}

function someJob(random: SeededRandom, queue: string): WireJobSpecInput {
  return {
    exec: { command: 'simulated', args: commandLine(random.integer(20, 1_200), 0, false) },
    queue,
    limitKey: random.pick([...KEYS, ...KEYS, '']),
    workerLabels: queue === WORKERLESS_QUEUE ? { zone: 'nowhere' } : {},
    waitForWorker: true,
    lostAfterMs: 3_000,
    // A job that is suspected of crashing its workers would wait for an idle one.
    maxLostAttempts: 20,
  };
}

function changeQueue({ api, random }: Scene): Promise<unknown> {
  const queue = random.pick(SERVED_QUEUES);
  const pause = () => api.call('PauseQueue', { queue });
  const pauseForAWhile = () => api.call('PauseQueue', { queue, forMs: random.pick(PAUSES_MS) });
  const resume = () => api.call('ResumeQueue', { queue });
  const reindex = () => api.call('SetQueue', { queue, settings: { fair: random.chance(0.5) } });
  return random.pick([pause, pauseForAWhile, resume, resume, resume, reindex])();
}

function changeLimit({ api, random, wait }: Scene, name: string): Promise<unknown> {
  const set = () =>
    api.call('SetLimit', {
      name,
      settings: {
        queues: [...SERVED_QUEUES.filter(() => random.chance(0.75)), WORKERLESS_QUEUE],
        maxRunning: random.pick([0, 0, 2, 4]),
        maxRunningPerKey: random.pick([0, 1, 2, 2]),
        rate: random.pick(RATES),
        ratePerKey: random.pick(RATES),
      },
    });
  const pause = async () => {
    await api.call('PauseLimit', { name });
    await wait(random.between(0, 2_000));
    await api.call('ResumeLimit', { name });
  };
  const pauseForAWhile = () => api.call('PauseLimit', { name, forMs: random.pick(PAUSES_MS) });
  const pauseTwice = () => pauseForAWhile().then(pauseForAWhile);
  const reset = () => api.call('ResetLimit', { name });
  const remove = () => api.call('DeleteLimit', { name, force: random.chance(0.5) });
  return random.pick([set, set, set, set, set, set, pause, pauseForAWhile, pauseTwice, reset, remove])();
}

function changeKey({ api, random }: Scene, name: string): Promise<unknown> {
  const key = { name, limitKey: random.pick(KEYS) };
  const setLimits = () =>
    api.call('SetLimitKey', {
      ...key,
      limits: { maxRunning: random.pick([undefined, 1, 3]), rate: random.pick(RATES) },
    });
  const pause = () => api.call('PauseLimitKey', key);
  const pauseForAWhile = () => api.call('PauseLimitKey', { ...key, forMs: random.pick(PAUSES_MS) });
  const resume = () => api.call('ResumeLimitKey', key);
  const reset = () => api.call('ResetLimitKey', key);
  return random.pick([setLimits, setLimits, pause, pauseForAWhile, resume, resume, resume, reset])();
}
