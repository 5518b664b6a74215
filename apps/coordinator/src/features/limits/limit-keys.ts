import type { JobCounts, JobsView, KeyLoad, LimitRecord, QueueKeyRecord, StartBlock } from '@synod/jobs';
import { writeQueueKey } from '@synod/wire';
import type { WireQueueKeyInput } from '@synod/wire';
import { findBusiest } from '../queues/index.js';
import type { KeyFilter, ListedKeys } from '../queues/index.js';
import { readyForMs } from '../stats/index.js';

type View = Pick<JobsView, 'hold' | 'limits' | 'queueKeys'>;

/** The limit keys of a named limit, with their jobs in all of its queues. */
export class LimitKeys implements ListedKeys {
  readonly partial: boolean;
  private readonly name: string;
  private readonly queues: readonly string[];

  constructor(
    private readonly view: View,
    { name, settings }: LimitRecord,
    private readonly wallMs: () => number,
  ) {
    this.name = name;
    this.queues = settings.queues;
    this.partial = this.queues.some((queue) => view.queueKeys.counted(queue) === 'none');
  }

  withoutKey(): JobCounts {
    return sumOf(this.queues.map((queue) => this.view.queueKeys.withoutKey(queue)));
  }

  of(limitKey: string): KeyLoad {
    return { limitKey, ...sumOf(this.inQueues(limitKey)) };
  }

  busiest(limit: number, matches: KeyFilter): Promise<KeyLoad[]> {
    return findBusiest(limit, [], (shard) => {
      const byKey = new Map<string, KeyLoad>();
      for (const load of this.queues.flatMap((queue) => this.view.queueKeys.loadsOfShard(queue, shard))) {
        const { limitKey } = load;
        const known = byKey.get(limitKey);
        byKey.set(limitKey, known === undefined ? load : { limitKey, ...sumOf([known, load]) });
      }
      return [...byKey.values()].filter(({ limitKey }) => matches(limitKey));
    });
  }

  configured(): Iterable<string> {
    return this.view.limits.keys.configured(this.name);
  }

  settingsOf(limitKey: string): QueueKeyRecord {
    return this.view.limits.keys.get(this.name, limitKey);
  }

  toWire(limitKey: string): WireQueueKeyInput {
    const queues = this.inQueues(limitKey);
    const waitsMs = queues.flatMap(({ next }) => (next === undefined ? [] : readyForMs(next, this.wallMs())));
    const readyQueues = queues.filter(({ ready }) => ready > 0).map(({ queue }) => queue);
    const block = readyQueues.length === 0 ? undefined : this.blockOf(limitKey, readyQueues);
    return writeQueueKey({
      ...this.view.limits.keys.get(this.name, limitKey),
      ...sumOf(queues),
      nextJobWaitMs: waitsMs.length === 0 ? undefined : Math.max(...waitsMs),
      blockedBy: block?.code,
      blockingLimit: block?.limit,
      queues,
    });
  }

  /** The limit's own rules for the key come first. Otherwise the key is blocked only if all its ready jobs are. */
  private blockOf(limitKey: string, readyQueues: readonly string[]): StartBlock | undefined {
    if (this.view.hold !== undefined) return { code: 'clusterFrozen', limit: undefined };
    const { block } = this.view.limits.keys.get(this.name, limitKey);
    if (block !== undefined) return { code: block, limit: this.name };
    const blocks = readyQueues.map((queue) => this.view.queueKeys.block(queue, limitKey));
    return blocks.includes(undefined) ? undefined : blocks[0];
  }

  /** Returns the key's jobs in each queue that has any. */
  private inQueues(limitKey: string) {
    return this.queues
      .map((queue) => ({ queue, ...this.view.queueKeys.load(queue, limitKey) }))
      .filter(({ ready, running }) => ready + running > 0);
  }
}

export function sumOf(counts: readonly JobCounts[]): JobCounts {
  return {
    ready: counts.reduce((sum, { ready }) => sum + ready, 0),
    running: counts.reduce((sum, { running }) => sum + running, 0),
  };
}
