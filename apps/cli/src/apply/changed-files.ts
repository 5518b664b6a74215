import type { DefinitionChange, JobSpec } from '@synod/client';
import { bundlesOf } from '@synod/job-file';
import { localContentOf } from '../files/local-content.js';

export interface ChangedFile {
  readonly path: string;
  readonly action: 'create' | 'update' | 'delete';
}

/**
 * Compares the bundles that an update takes from a schedule with those that `job` brings in their place. The result is
 * empty if either side isn't known: the former bundles are too large to list, or the job file names a bundle only by its id.
 */
export async function changedFilesOf(
  { action, before, replacedFiles }: Pick<DefinitionChange, 'action' | 'before' | 'replacedFiles'>,
  job: JobSpec | undefined,
): Promise<ChangedFile[]> {
  if (action !== 'update' || before?.schedule === undefined || job === undefined) return [];
  const formerIds = new Set(bundlesOf(before.schedule.job).map(({ sha256 }) => sha256));
  const bundles = new Map(bundlesOf(job).map((bundle) => [bundle.sha256, bundle]));
  const added = [...bundles.values()].filter(({ sha256 }) => !formerIds.has(sha256));
  const contents = added.flatMap((bundle) => localContentOf(bundle) ?? []);
  const former = new Map(Object.entries(replacedFiles));
  const replacesAny = [...formerIds].some((sha256) => !bundles.has(sha256));
  if (contents.length < added.length || (replacesAny && former.size === 0)) return [];

  const { fingerprintsOf } = await import('@synod/bundles');
  const current = fingerprintsOf(contents);
  return [...new Set([...former.keys(), ...current.keys()])].sort().flatMap((path): ChangedFile[] => {
    if (former.get(path) === current.get(path)) return [];
    if (!former.has(path)) return [{ path, action: 'create' }];
    return [{ path, action: current.has(path) ? 'update' : 'delete' }];
  });
}
