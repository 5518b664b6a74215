import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobsState } from '../../model/jobs-state.js';
import type { JobRecord } from '../../model/records/jobs/job.js';
import type { KeyBlock, QueueKeyRecord } from '../../model/records/queues/queue-key.js';
import type { QueueBlock, QueueSettings } from '../../model/records/queues/queue.js';
import { NO_KEY_SETTINGS } from '../../model/tables/queues/key-setup.js';
import type { JobCounts, KeyIndex, KeyLoad } from '../../model/tables/queues/key-loads.js';
import { blockOfKey } from '../../model/tables/queues/limiter.js';
import type { Limiter } from '../../model/tables/queues/limiter.js';
import { refusalOfUntracking } from './key-handlers.js';

/** Read-only queries for the settings of the limit keys of a queue or named limit, which `name` identifies. */
export interface KeySettingsView {
  get(name: string, limitKey: string): QueueKeyRecord;
  /** Yields the keys that have limits of their own or are paused, in order. Valid until the next log entry. */
  configured(name: string): IterableIterator<string>;
}

/** What keeps a queue's jobs with one limit key from starting. */
export interface StartBlock {
  readonly code: KeyBlock | QueueBlock | 'clusterFrozen';
  /** The named limit that it comes from, if any. */
  readonly limit: string | undefined;
}

/** Read-only queries for the limit keys of a queue. */
export interface QueueKeysView extends KeySettingsView {
  /** Returns what blocks the key in the queue: a pause of the key, else a limit of the key, else a block of the queue. */
  block(queue: string, limitKey: string | undefined): StartBlock | undefined;
  withoutKey(queue: string): JobCounts;
  /** Says which jobs the queue counts by key: those that are ready and running, those that are ready, or none. */
  counted(queue: string): 'readyAndRunning' | 'ready' | 'none';
  /** Returns the counted jobs of one key, and the first of its ready jobs. */
  load(queue: string, limitKey: string): KeyLoad & { readonly next: JobRecord | undefined };
  /** Returns the counted jobs of the keys in one shard, from 0 to `KEY_SHARDS - 1`. A key has one shard in all queues. */
  loadsOfShard(queue: string, shard: number): readonly KeyLoad[];
  /** Returns why the settings of its keys keep the queue from getting these settings. */
  refusalOf(queue: string, settings: QueueSettings): CommandRefusal | undefined;
}

/** Creates the view. `state` is a function because installing a snapshot replaces the state object. */
export function queueKeysView(state: () => JobsState): QueueKeysView {
  const indexOf = (queue: string): KeyIndex | undefined => {
    const entry = state().queues.find(queue);
    return entry?.unindexed === undefined ? (entry?.keys ?? entry?.turns) : undefined;
  };
  return {
    ...keySettingsView((queue) => state().queues.find(queue)),
    block: (queue, limitKey) => startBlock(state(), queue, limitKey),
    withoutKey: (queue) => state().queues.find(queue)?.withoutKey ?? { ready: 0, running: 0 },
    counted(queue) {
      if (indexOf(queue) === undefined) return 'none';
      return state().queues.find(queue)?.groupsKeys ? 'readyAndRunning' : 'ready';
    },
    load(queue, limitKey) {
      const index = indexOf(queue);
      const first = index?.firstOf(limitKey);
      const next = first && state().jobs.store.peek(first.handle).toRecord();
      return { limitKey, ready: 0, running: 0, ...index?.loadOf(limitKey), next };
    },
    loadsOfShard: (queue, shard) => indexOf(queue)?.loadsOfShard(shard) ?? [],
    refusalOf: (queue, settings) => refusalOfUntracking(state(), queue, settings),
  };
}

export function keySettingsView(find: (name: string) => Limiter | undefined): KeySettingsView {
  return {
    get: (name, limitKey) => keyRecord(find(name), limitKey),
    *configured(name) {
      for (const { key } of find(name)?.setup?.keys.ascending() ?? []) yield key;
    },
  };
}

function startBlock(
  { hold, queues, timeMs }: JobsState,
  queue: string,
  limitKey: string | undefined,
): StartBlock | undefined {
  if (hold !== undefined) return { code: 'clusterFrozen', limit: undefined };
  const entry = queues.find(queue);
  if (entry === undefined) return undefined;
  const { block, limit } = entry.room(timeMs);
  const keyBlock = (limiter: Limiter) => (limitKey === undefined ? undefined : blockOfKey(limiter, limitKey));
  const candidates: { code: StartBlock['code'] | undefined; limit: string | undefined }[] = [
    { code: keyBlock(entry), limit: undefined },
    ...entry.limits.map((named) => ({ code: keyBlock(named), limit: named.name })),
    { code: block, limit },
  ];
  const blocks = candidates.filter((found): found is StartBlock => found.code !== undefined);
  return blocks.find(({ code }) => code === 'keyPaused') ?? blocks[0];
}

function keyRecord(limiter: Limiter | undefined, limitKey: string): QueueKeyRecord {
  const { limits, revision, manualPause, timedPause } = limiter?.setup?.settingsOfKey(limitKey) ?? NO_KEY_SETTINGS;
  return {
    limitKey,
    limits,
    revision,
    paused: manualPause !== undefined,
    pauseReason: (manualPause ?? timedPause)?.reason ?? '',
    pausedUntilMs: timedPause?.untilMs,
    running: limiter?.runningWithKey(limitKey) ?? 0,
    block: limiter && blockOfKey(limiter, limitKey),
    nextTokenMs: limiter?.rates?.nextTokenMs(limitKey),
  };
}
