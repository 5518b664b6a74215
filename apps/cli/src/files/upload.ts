import type { JobSpec, SynodClient } from '@synod/client';
import { bundlesOf } from '@synod/job-file';
import { localContentOf } from './local-content.js';

/** Uploads each distinct bundle of the jobs once, if it was packed here. Call it before the jobs go to the cluster. */
export async function uploadBundles(client: SynodClient, jobs: readonly JobSpec[]): Promise<void> {
  const contents = jobs.flatMap(bundlesOf).flatMap((bundle) => localContentOf(bundle) ?? []);
  const archives = new Map(contents.map(({ sha256, archive }) => [sha256, archive]));
  for (const archive of archives.values()) await client.bundles.upload(archive);
}
