import { offeredResources } from '@synod/jobs';
import type { JobEvent } from '@synod/jobs';
import type { CountEvent } from '../../common/counts.js';
import { expectThat } from '../../common/violation.js';
import type { JobModel } from '../jobs/job-model.js';
import type { LogChecker } from '../log-checker.js';
import type { ObservedCommand } from '../observed-entry.js';

/** Checks that the attempts of a worker never reserve more of a resource than the worker has offered. */
export class ResourceChecker implements LogChecker {
  private readonly offers = new Map<string, Readonly<Record<string, number>>>();

  constructor(
    private readonly jobs: JobModel,
    private readonly count: CountEvent,
  ) {}

  learnCommand({ body, reply }: ObservedCommand): void {
    if (body.type !== 'openAgentSession' || reply.type !== 'agentSessionOpened') return;
    const { workerId, labels, launcher } = body.worker;
    // A launcher gives each attempt a pod with the resources that it needs.
    if (launcher === undefined) this.offers.set(workerId, offeredResources(labels));
    else this.offers.delete(workerId);
  }

  learnEvent(event: JobEvent): void {
    if (event.type !== 'attemptAssigned') return;
    const { jobId, workerId } = event;
    const offer = this.offers.get(workerId);
    if (offer === undefined) return;
    for (const name of Object.keys(this.jobs.get(jobId).spec?.resources ?? {})) {
      const attempts = [...this.jobs.attempts].filter((attempt) => attempt.workerId === workerId);
      const reserved = attempts.reduce((sum, { job }) => sum + thousandths(job.spec?.resources?.[name]), 0);
      const offered = thousandths(offer[name]);
      expectThat(reserved <= offered, 'resources are never oversold', `${workerId}: ${reserved / 1_000} ${name}`);
      if (reserved === offered) this.count('resourceWasFull');
    }
  }
}

function thousandths(amount = 0): number {
  return Math.round(1_000 * amount);
}
