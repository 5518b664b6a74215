import { splitBySize } from '@synod/base';
import { estimateBytes, stepsOf, withoutSecrets } from '@synod/jobs';
import type { JobRecord, JobSpec } from '@synod/jobs';
import { messageBytes, REPLY_ITEM_MAX_BYTES } from '@synod/wire';
import { jobSpecToWire } from '../specs/job-spec.js';

// Every reply must fit one gRPC message of 8 MiB. Lists are cut into pages by the estimated size of their records. A
// single record is measured, because it can be too large only with a workflow, whose shared values the log stores once.

/** The most bytes in a message for each byte that `estimateBytes` counts: one UTF-16 code unit can take 3 in UTF-8. */
const BYTES_PER_ESTIMATED = 3;

/** The estimated size of the records in one page. The page then takes at most 6 MiB in a message. */
export const PAGE_MAX_BYTES = 2 * 2 ** 20;

/**
 * A spec with a higher estimate certainly doesn't fit a reply, and isn't converted to find out. An estimate is at most
 * twice the size in a message, plus 8 MiB for the names of the fields of 10,000 steps.
 */
const MAX_MEASURED_BYTES = 32 * 2 ** 20;

const measured = new WeakMap<JobSpec, boolean>();

/** Returns as many of the leading records as fit one page, but at least one. */
export function leadingPage<Item>(records: Iterable<Item>, bytesOf: (record: Item) => number = estimateBytes): Item[] {
  const [page = []] = splitBySize(records, PAGE_MAX_BYTES, bytesOf);
  return page;
}

/** Estimates a job for a page. Steps count twice, because their states repeat their names, dependencies and prompts. */
export function estimateShownJob(job: JobRecord): number {
  return estimateBytes(job) + estimateBytes(stepsOf(job.spec));
}

/** Whether a reply can hold the spec with all of its steps. */
export function fitsReply(spec: JobSpec): boolean {
  const estimate = estimateBytes(spec);
  if (estimate * BYTES_PER_ESTIMATED <= REPLY_ITEM_MAX_BYTES) return true;
  if (estimate > MAX_MEASURED_BYTES) return false;
  const fits =
    measured.get(spec) ?? messageBytes('JobSpec', jobSpecToWire(withoutSecrets(spec))) <= REPLY_ITEM_MAX_BYTES;
  measured.set(spec, fits);
  return fits;
}

/** Returns the spec without the steps of its workflow, and without those of its `onFailure` job. */
export function withoutSteps(spec: JobSpec): JobSpec {
  const { task, onFailure } = spec;
  return {
    ...spec,
    task: task.kind === 'workflow' ? { ...task, steps: [] } : task,
    ...(onFailure && { onFailure: withoutSteps(onFailure) }),
  };
}
