import type { Job, Parts } from '@synod/client';
import { resourcesText } from './resources-text.js';

const TOLD_STATES = ['running', 'ready', 'waiting', 'failed', 'cancelled', 'skipped'] as const;

/** `ID.load` for a part. */
export function jobName({ jobId, parent, part }: Job): string {
  return parent === undefined ? jobId : `${parent}.${part}`;
}

export function stateOf({ state, skipped }: Job): string {
  return skipped ? 'skipped' : state;
}

/** `3 of 10 succeeded, 2 running, 5 waiting`. */
export function progressText(parts: Parts): string {
  const others = TOLD_STATES.filter((state) => parts[state] > 0).map((state) => `${parts[state]} ${state}`);
  return [`${parts.succeeded} of ${parts.size} succeeded`, ...others].join(', ');
}

/** What `job show` says of parts, resources and constraints. */
export function partLines(job: Job): [string, string][] {
  const { parts, parent, spec } = job;
  const lines: [string, string][] = [
    ['part', parent === undefined ? '' : jobName(job)],
    ['parts', parts === undefined ? '' : `${progressText(parts)}; see: synod jobs --parent ${job.jobId}`],
    ['failure', parts?.failure ?? ''],
    ['failed', parts?.failedIndexes ?? ''],
    ['resources', resourcesText(spec.resources)],
    ['only where', spec.constraints?.join('; ') ?? ''],
  ];
  return lines.filter(([, value]) => value !== '');
}
