import assert from 'node:assert/strict';
import type { LocalCluster } from '../../harness/cluster.js';
import { until } from '../../harness/until.js';

/** The fewest entries that a stored member has after its checkpoint. */
export const MIN_TAIL_ENTRIES = 10;

/** What a member has found in its directory at a start. */
export interface Replay {
  readonly hasCheckpoint: boolean;
  /** The number of chosen entries after the checkpoint. */
  readonly entries: number;
}

export async function appliedSlotOf(cluster: LocalCluster): Promise<number> {
  return Math.max(...(await cluster.status()).members.map(({ appliedSlot }) => appliedSlot));
}

/** Waits until every member's checkpoint has all that is applied now. */
export async function untilNewCheckpoints(cluster: LocalCluster): Promise<void> {
  const slot = await appliedSlotOf(cluster);
  for (const id of cluster.coordinatorIds()) {
    await until(`a checkpoint of ${id}`, async () => (await checkpointSlotOf(cluster, id)) >= slot || undefined);
  }
}

/** Waits until every member has applied enough entries after its checkpoint. */
export async function untilLongTails(cluster: LocalCluster): Promise<void> {
  await until('entries after the checkpoints', async () => {
    const { members } = await cluster.status();
    const tails = members.map(async ({ id, appliedSlot }) => appliedSlot - (await checkpointSlotOf(cluster, id)));
    return Math.min(...(await Promise.all(tails))) >= 2 * MIN_TAIL_ENTRIES || undefined;
  });
}

/** Starts a killed member again, and returns what it has logged about its checkpoint and its log. */
export async function replay(cluster: LocalCluster, id: string): Promise<Replay> {
  const member = await cluster.startCoordinator(id);
  const line = await until('the replay', () => member.stderr.split('\n').find((text) => text.includes('log replayed')));
  const { imageSlot, chosenThroughSlot } = JSON.parse(line) as { imageSlot: number; chosenThroughSlot: number };
  return { hasCheckpoint: member.stderr.includes('of the state loaded'), entries: chosenThroughSlot - imageSlot };
}

async function checkpointSlotOf(cluster: LocalCluster, id: string): Promise<number> {
  const metrics = await (await fetch(`${cluster.httpOf(id)}/metrics`)).text();
  const [, slot] = /^synod_image_slot\S* (\d+)$/m.exec(metrics) ?? [];
  assert(slot !== undefined, `${id} doesn't report the slot of its checkpoint`);
  return Number(slot);
}
