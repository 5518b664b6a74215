import { statfsSync, statSync } from 'node:fs';
import { dirname } from 'node:path';

/** Returns `folder` if it is mounted or linked from another volume than its parent, or has a quota of its own. */
export function ownVolume(folder: string): string | undefined {
  const device = statSync(folder, { throwIfNoEntry: false })?.dev;
  if (device === undefined) return undefined;
  const parent = dirname(folder);
  const isShared = device === statSync(parent).dev && statfsSync(folder).blocks === statfsSync(parent).blocks;
  return isShared ? undefined : folder;
}
