import { dirname } from 'node:path';
import type { Bundle, JobSpec } from '@synod/client';
import { localSourceOf } from '../job-file/files.js';
import type { JobFile } from '../job-file/job-file.js';
import { CliError } from '../errors/failure.js';
import { bundlesOf, mapBundles } from './job-bundles.js';
import type { Packer } from './packer.js';

/** Stands in for the id of files that were refused, so that the rest of their job can still be checked. */
const NO_ID = '0'.repeat(64);

/** Lists the jobs of a job file, including those of its schedules. */
export function jobsIn({ jobs, schedules }: JobFile): JobSpec[] {
  return [...jobs, ...schedules.map(({ spec }) => spec.job)];
}

/**
 * Packs the local files that a job file names, and returns it with their ids filled in. Nothing is uploaded. Paths are
 * relative to the job file at `path`, or to the current directory if that is `-`. With `report`, files that can't be
 * packed are reported, and the result must not be submitted. Without it, this throws CliError `filesRefused`.
 */
export async function packJobFile(
  file: JobFile,
  path: string,
  packer: Pick<Packer, 'pack' | 'load'>,
  report?: (message: string) => void,
): Promise<JobFile> {
  const packed = new Map<Bundle, Bundle>();
  for (const bundle of new Set(jobsIn(file).flatMap(bundlesOf))) {
    try {
      packed.set(bundle, await packListed(bundle, dirname(path), packer));
    } catch (error) {
      if (report === undefined || !(error instanceof CliError)) throw error;
      report(error.message);
      packed.set(bundle, { sha256: NO_ID });
    }
  }
  if (packed.size === 0) return file;
  const withIds = (job: JobSpec) => mapBundles(job, (bundle) => packed.get(bundle) ?? bundle);
  return {
    ...file,
    jobs: file.jobs.map(withIds),
    schedules: file.schedules.map((schedule) => ({
      ...schedule,
      spec: { ...schedule.spec, job: withIds(schedule.spec.job) },
    })),
  };
}

async function packListed(bundle: Bundle, directory: string, packer: Pick<Packer, 'pack' | 'load'>): Promise<Bundle> {
  const source = localSourceOf(bundle);
  if (source === undefined) return bundle;
  const origin = String(source.place);
  return source.archive === undefined
    ? packer.pack(directory, bundle.paths ?? [], origin)
    : packer.load(directory, source.archive, bundle, origin);
}
