import type { FileLoss } from '../../file-presence.js';
import type { SegmentSpace } from './segment-space.js';

/** Returns the first segment that is no longer at its path. Commits and trimming may go on during the search. */
export async function findLostSegment(space: SegmentSpace): Promise<FileLoss | undefined> {
  for (const file of space.files) {
    const isTrimmed = (): boolean => file.number < space.firstNumber;
    if (isTrimmed()) continue;
    const loss = await file.findLoss();
    if (loss !== undefined && !isTrimmed()) return loss;
  }
  return undefined;
}
