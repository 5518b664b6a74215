import type { JobSpec } from '@synod/jobs';
import type { SchedulerPlan } from '../plan.js';
import type { CountEvent } from '../../common/counts.js';
import type { Workload, WorkloadClients } from '../workload.js';
import { command } from '../clients/command.js';
import { BACKLOG_KEY, NewcomerChecker } from './newcomer-checker.js';
import { WeightChecker, WEIGHTS } from './weight-checker.js';
import type { LogChecker } from '../../checkers/log-checker.js';

const BATCH_SIZE = 1_000;
/** More jobs than a queue can start during a run, for each unit of its weight. */
const JOBS_PER_WEIGHT = 1_000;
/** Long enough that workers don't prefetch a job, so that each assignment takes a free slot. */
const MIN_WORK_MS = 60;

/** Fills the queues `heavy` and `light`, and then submits single jobs of new queues and new keys. */
export class FairShareWorkload implements Workload {
  readonly checkers: readonly LogChecker[];
  private readonly newcomers: NewcomerChecker;
  private readonly weights: WeightChecker;

  constructor(
    private readonly plan: SchedulerPlan,
    event: CountEvent,
  ) {
    const slots = plan.workers.reduce((sum, { capacity }) => sum + capacity, 0);
    this.newcomers = new NewcomerChecker({ slots, minBacklog: plan.jobs }, event);
    this.weights = new WeightChecker(event);
    this.checkers = [this.newcomers, this.weights];
  }

  get abandonedJobs(): number {
    return this.newcomers.backlogSize;
  }

  async run(clients: WorkloadClients): Promise<void> {
    const { call } = clients;
    await call('setQueue', { queue: 'heavy', settings: { weight: WEIGHTS.heavy, fair: true } });
    await call('setQueue', { queue: 'light', settings: { weight: WEIGHTS.light } });
    await fill(clients, 'heavy', this.plan.jobs + WEIGHTS.heavy * JOBS_PER_WEIGHT);
    await fill(clients, 'light', WEIGHTS.light * JOBS_PER_WEIGHT);

    await Promise.all([
      this.submitSingleJobs(clients, (name) => command(name, MIN_WORK_MS)),
      this.submitSingleJobs(clients, (name) => command('heavy', workMs(clients), { limitKey: name })),
    ]);
    this.weights.compare();
    for (const queue of Object.keys(WEIGHTS)) await call('pauseQueue', { queue, reason: 'simulated' });
  }

  private async submitSingleJobs(clients: WorkloadClients, create: (name: string) => JobSpec): Promise<void> {
    const { submit, untilFinished, wait, random, isStopped } = clients;
    for (let number = 1; !isStopped() || !this.weights.hasEnoughStarts; number += 1) {
      const answer = await submit([create(`newcomer-${number}`)]);
      await untilFinished(answer?.jobIds ?? []);
      await wait(random.between(0, 500));
    }
  }
}

async function fill(clients: WorkloadClients, queue: string, count: number): Promise<void> {
  const create = (): JobSpec => command(queue, workMs(clients), { limitKey: BACKLOG_KEY });
  for (let submitted = 0; submitted < count; submitted += BATCH_SIZE) {
    await clients.submit(Array.from({ length: BATCH_SIZE }, create));
  }
}

function workMs({ random }: WorkloadClients): number {
  return random.integer(600, 800);
}
