import { untilWithin } from '@synod/e2e';

/** The time limit of every call and wait. Old builds take minutes for some of them. */
export const LIMIT_MS = 1_800_000;

export async function untilTrue(what: string, isTrue: () => Promise<boolean>): Promise<void> {
  await untilWithin(what, async () => (await isTrue()) || undefined, LIMIT_MS);
}
