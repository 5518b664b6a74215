import { assignmentsOf } from '@synod/jobs';
import type { JobId } from '@synod/jobs';
import type { LogChecker } from '../../checkers/log-checker.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import { expectThat } from '../../common/violation.js';

/** A proposal can be outdated when it is applied, but a planner that is refused this often in a row is in a loop. */
const MAX_REFUSALS = 20;

/** Checks which jobs the planner proposes to prefetch, in a world where every worker can run every job. */
export class PlannerChecker implements LogChecker {
  /** How many proposals to prefetch each job have been refused since the job was last assigned. */
  private readonly refusals = new Map<JobId, number>();
  /** The jobs with a priority that were ready after the previous entry. The other jobs have none. */
  private urgentJobIds: readonly JobId[] = [];

  learn({ view, events, commands }: ObservedEntry): void {
    for (const { jobId, prefetch } of commands.flatMap(({ body }) => assignmentsOf(body))) {
      const refusals = (this.refusals.get(jobId) ?? 0) + (prefetch ? 1 : 0);
      expectThat(refusals <= MAX_REFUSALS, 'the planner doesn’t keep proposing what is refused', jobId);
      this.refusals.set(jobId, refusals);
    }
    const isReady = (jobId: JobId) => view.job(jobId)?.state === 'ready';
    const touched = new Set(events.flatMap((event) => ('jobId' in event ? event.jobId : [])));
    const urgentId = this.urgentJobIds.find((jobId) => !touched.has(jobId) && isReady(jobId));
    for (const event of events) {
      if (event.type !== 'attemptAssigned') continue;
      const { jobId, prefetched } = event;
      this.refusals.delete(jobId);
      const passesUrgentJob = prefetched && urgentId !== undefined && !view.job(jobId)?.spec.priority;
      expectThat(!passesUrgentJob, 'no job is prefetched while a more urgent one is ready', `${jobId}, ${urgentId}`);
    }
    this.urgentJobIds = [...new Set([...this.urgentJobIds, ...touched])].filter(
      (jobId) => isReady(jobId) && view.job(jobId)?.spec.priority,
    );
  }
}
