import type { JobSpec } from '@synod/client';
import { nearestName } from '@synod/config';
import { DEFAULT_QUEUE } from '@synod/wire';
import { jobsIn } from '../bundles/pack-job-file.js';
import type { FilePlace } from '../read/file-place.js';
import { allJobsOf } from '../read/inner-jobs.js';
import type { JobFile } from '../read/job-file.js';

/** A schedule or queue that a notification watches, and that the files neither define nor use. */
export interface MissingTarget {
  readonly kind: 'schedule' | 'queue';
  readonly name: string;
  readonly place: FilePlace;
  /** A similar name in the files. */
  readonly nearest: string | undefined;
  /** Whether the files define others of its kind, which suggests that it was meant to be among them. */
  readonly hasSiblings: boolean;
}

/** Only a cluster knows whether these targets exist, so the caller decides which of them get a notice. */
export function missingTargets(files: readonly JobFile[]): MissingTarget[] {
  const notifications = files.flatMap((file) => file.notifications);
  if (notifications.length === 0) return [];
  const defined = {
    schedule: files.flatMap((file) => file.schedules).map(({ scheduleId }) => scheduleId),
    queue: files.flatMap((file) => file.queues).map(({ queue }) => queue),
  };
  const inLimits = files.flatMap((file) => file.limits).flatMap(({ settings }) => settings.queues);
  const known = {
    schedule: new Set(defined.schedule),
    queue: new Set([DEFAULT_QUEUE, ...defined.queue, ...inLimits, ...files.flatMap(jobsIn).flatMap(queuesUsedBy)]),
  };
  return notifications.flatMap(({ spec, place }) =>
    (['schedule', 'queue'] as const).flatMap((kind) => {
      const name = spec[kind];
      if (!name || known[kind].has(name) || place.at(kind).ignoresNotices()) return [];
      const nearest = nearestName(name, known[kind]);
      return [{ kind, name, place: place.at(kind, ''), nearest, hasSiblings: defined[kind].length > 0 }];
    }),
  );
}

/** Returns the queues that a job, its steps and its on-failure job name. */
export function queuesUsedBy(job: JobSpec): string[] {
  return allJobsOf(job).flatMap(({ queue }) => queue || []);
}

/** Returns the notice about a target. `searched` names where it was looked for, such as `these files`. */
export function missingTargetText({ kind, name, place, nearest }: MissingTarget, searched: string): string {
  const correction = nearest === undefined ? 'correct the name' : `write ${nearest}`;
  return `${String(place)} watches the ${kind} ${name}, but there is no ${kind} ${name} in ${searched}: ${correction}, or add the ${kind}'s definition`;
}
