import { SynodClientError, type SynodClient } from '@synod/client';
import { missingTargets, missingTargetText, queuesUsedBy, type JobFile, type MissingTarget } from '@synod/job-file';

/**
 * Returns a notice for each schedule or queue that a notification watches and that seems to be missing from the files.
 * Files that define none of its kind are taken to rely on the cluster.
 */
export function targetsMissingInFiles(files: readonly JobFile[]): string[] {
  return missingTargets(files)
    .filter(({ hasSiblings, nearest }) => hasSiblings || nearest !== undefined)
    .map((target) => missingTargetText(target, 'these files'));
}

/** Returns a notice for each schedule or queue that a notification watches, and that the files and the cluster lack. */
export async function targetsMissingInCluster(client: SynodClient, files: readonly JobFile[]): Promise<string[]> {
  const notices: string[] = [];
  for (const target of missingTargets(files)) {
    if (await isMissing(client, target)) notices.push(missingTargetText(target, 'these files or the cluster'));
  }
  return notices;
}

async function isMissing({ schedules, queues }: SynodClient, { kind, name }: MissingTarget): Promise<boolean> {
  try {
    await (kind === 'schedule' ? schedules.get(name) : queues.get(name));
    return false;
  } catch (error) {
    if (!(error instanceof SynodClientError)) throw error;
    if (error.code === 'permissionDenied') return false;
    if (error.code !== 'notFound') throw error;
  }
  if (kind === 'schedule') return true;
  // The cluster lists a queue only while it has settings or jobs.
  for await (const { spec } of schedules.list()) if (queuesUsedBy(spec.job).includes(name)) return false;
  return true;
}
