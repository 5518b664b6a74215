import type { AppliedEntry } from '@synod/jobs';

/** Whether the entry has reset cluster time. Whatever was computed from the earlier time must be computed again. */
export function resetsTime({ replies }: Pick<AppliedEntry, 'replies'>): boolean {
  return replies.some(({ type }) => type === 'timeReset');
}
