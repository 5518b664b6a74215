import { assert } from '@synod/base';
import { runRefOf, valuesOf, valuesOfJob } from '@synod/jobs';
import type { AppliedEntry, JobRecord, JobsView, ValueRef } from '@synod/jobs';
import { jobsInState, VALUES } from '../world.js';
import type { History } from '../cluster/history.js';

/** Follows the objects of the value store through one log. */
export class ValueObjects {
  /** Every object that an upload has begun, and that has not been seen to be garbage. */
  private readonly alive = new Set<string>();
  private readonly garbage = new Set<string>();
  private stored: readonly string[] = [];

  constructor(private readonly history: History) {}

  /** Checks an entry that `view` and the history have applied. */
  check(applied: AppliedEntry, view: JobsView): void {
    const { values } = view;
    for (const reply of applied.replies) {
      if (reply.type === 'valueUploadBegun' && !this.garbage.has(reply.object)) this.alive.add(reply.object);
    }
    for (const object of applied.droppedObjects ?? []) {
      assert(values.isGarbage(object), 'an object that the leader deletes is garbage', () => object);
    }
    for (const object of this.alive) if (values.isGarbage(object)) this.garbage.add(object);
    for (const object of this.garbage) this.alive.delete(object);

    const before = this.stored;
    this.stored = VALUES.map(({ sha256 }) => sha256).filter((sha256) => values.find(sha256) !== undefined);
    for (const sha256 of this.stored) {
      const object = values.find(sha256)?.object ?? '';
      assert(!this.garbage.has(object), 'an object that was garbage is never named again', () => object);
      assert(!values.isGarbage(object), 'the object of a value is no garbage', () => object);
    }
    this.checkDropped(
      before.filter((sha256) => !this.stored.includes(sha256)),
      applied,
      view,
    );
  }

  /** Checks a drained cluster, in which nothing is due any more. */
  checkNothingIsLeft(view: JobsView): void {
    const needed = neededValues(view, this.history);
    const left = this.stored.filter((sha256) => !needed.has(sha256));
    assert(left.length === 0, 'no value stays for ever', () => left.join());
    assert(view.values.usage().uploads === 0, 'no upload stays for ever');
  }

  private checkDropped(dropped: readonly string[], { events }: AppliedEntry, view: JobsView): void {
    if (dropped.length === 0) return;
    // One entry can drop a job's result and then retry the job. The job's record still names that unneeded result.
    const retried = new Set(events.flatMap((event) => (event.type === 'jobReopened' ? event.jobId : [])));
    const needed = neededValues(view, this.history, retried);
    for (const sha256 of dropped) {
      assert(!needed.has(sha256), 'no value that is needed is dropped', () => `${sha256} of ${needed.get(sha256)}`);
    }
  }
}

/** Maps the hash of each needed value to a job or schedule that needs it. It reads only the public records. */
function neededValues(
  view: JobsView,
  history: History,
  ignoredJobIds?: ReadonlySet<string>,
): ReadonlyMap<string, string> {
  const needed = new Map<string, string>();
  const need = (values: readonly ValueRef[], holder: string): void => {
    for (const { sha256 } of values) needed.set(sha256, holder);
  };
  const isKeptRun = (job: JobRecord) =>
    job.firing !== undefined && view.keptRuns.includes(runRefOf(job)) && !view.deletions.covers(job);
  const retired = history.latest(Infinity).filter(({ jobId }) => view.job(jobId) === undefined);
  // A failed child stays among the dead letters, even after its parent has left the state.
  const orphans = retired.flatMap(({ jobId, parts }) => (parts === undefined ? [] : jobsInState(view, jobId)));
  for (const job of [...jobsInState(view), ...orphans]) {
    if (ignoredJobIds?.has(job.jobId)) continue;
    const isSettled = job.state === 'succeeded' || job.state === 'cancelled';
    if (!isSettled || isKeptRun(job)) need(valuesOfJob(job), job.jobId);
  }
  for (const job of retired) if (isKeptRun(job)) need(valuesOfJob(job), job.jobId);
  for (const { scheduleId, spec } of view.listSchedules('', 100)) need(valuesOf(spec.job), scheduleId);
  return needed;
}
