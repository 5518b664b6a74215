import { FAILED_JOB_LABEL, keptOutcomeOf, retainedAs } from '@synod/jobs';
import type { JobRecord, KeptOutcome } from '@synod/jobs';
import type { BlockShare } from '@synod/storage';

// The store counts finished jobs by group, and finds each group's oldest jobs. All jobs of a group fall under the same
// limits, so pruning can choose what to drop without reading records (ADR 0045).

export interface Group {
  /** The queue that the jobs count against, and whose retention applies. For a child job, that may be its parent's. */
  readonly queue: string;
  /** Which retention applies. `pending` stands for the child jobs of a parent that was unfinished at the last look. */
  readonly outcome: 'succeeded' | 'failed' | 'pending';
  /**
   * A `plain` job is dropped unread. The record of a `linked` job is read first, because its fate depends on a schedule,
   * a parent or an earlier record. A `child` job is linked too, and has not been moved to its parent's group yet.
   */
  readonly kind: 'plain' | 'linked' | 'child';
  /** The schedule that keeps these jobs, after a limit would have dropped them. */
  readonly keptBy?: string | undefined;
  readonly keep?: KeepClass | undefined;
}

/** What the jobs of a group share if the replicated state decides how long they are kept (ADR 0099). */
export interface KeepClass {
  readonly outcome: KeptOutcome;
  /** No job of the group is kept for longer. It is 0 or a power of two, so that a queue has few groups. */
  readonly forMs: number;
}

/** A job's group, and the time that orders it there. A child job takes the time at which its parent finished. */
export interface Placement {
  readonly group: string;
  readonly atMs: number;
}

/** No name of a queue or a schedule contains this. */
const SEPARATOR = '\n';

/** The totals of all groups are held in memory. Beyond this number, the jobs of further queues share one group. */
export const MAX_GROUPS = 50_000;
/** Stands for all queues without a group of their own, and for the jobs of blocks that can't be read. */
export const OTHER_QUEUES = '*';
export const OTHER_GROUP = nameOfGroup({ queue: OTHER_QUEUES, outcome: 'failed', kind: 'linked' });

export function nameOfGroup({ queue, outcome, kind, keptBy, keep }: Group): string {
  const name = queue + SEPARATOR + outcome + SEPARATOR + kind;
  if (keep !== undefined) return [name, keptBy ?? '', keep.outcome, keep.forMs].join(SEPARATOR);
  return keptBy === undefined ? name : name + SEPARATOR + keptBy;
}

export function parseGroup(name: string): Group {
  const [queue, outcome, kind, keptBy, keptOutcome, forMs] = name.split(SEPARATOR);
  const keep = keptOutcome === undefined ? undefined : { outcome: keptOutcome, forMs: Number(forMs) };
  return { queue, outcome, kind, keptBy: keptBy || undefined, keep } as Group;
}

/** A child job has no class of its own, because its record stays as long as its parent's. */
export function keepClassOf({ state, part, keptForMs }: JobRecord): KeepClass | undefined {
  if (keptForMs === undefined || part !== undefined) return undefined;
  return { outcome: keptOutcomeOf(state), forMs: keptForMs === 0 ? 0 : 2 ** Math.ceil(Math.log2(keptForMs)) };
}

export function kindOf({ part, parts, keptForMs, firing, retriedAtMs, spec }: JobRecord): Group['kind'] {
  if (part !== undefined) return 'child';
  if (parts !== undefined && keptForMs !== undefined) return 'linked';
  const isLinked = firing !== undefined || retriedAtMs !== undefined || spec.labels[FAILED_JOB_LABEL] !== undefined;
  return isLinked ? 'linked' : 'plain';
}

/** Returns where a job is placed when it enters the history. */
export function firstPlacement(record: JobRecord): Placement {
  const keep = record.keptForMs === undefined ? undefined : keepClassOf(record);
  const group = nameOfGroup({ queue: record.spec.queue, outcome: retainedAs(record), kind: kindOf(record), keep });
  return { group, atMs: record.finishedAtMs ?? 0 };
}

/** Returns the shares of a block of `blockBytes` whose jobs have these placements. Each job counts with equal bytes. */
export function sharesOf(placements: readonly Placement[], blockBytes: number): readonly BlockShare[] {
  const [first] = placements;
  // A cluster that takes its jobs one by one has a block for each.
  if (first !== undefined && placements.length === 1)
    return [{ group: first.group, jobs: 1, bytes: blockBytes, oldestMs: first.atMs, newestMs: first.atMs }];
  const groups = new Map<string, { numbers: number[]; oldestMs: number; newestMs: number }>();
  for (const [number, { group, atMs }] of placements.entries()) {
    const found = groups.get(group);
    if (found === undefined) {
      groups.set(group, { numbers: [number], oldestMs: atMs, newestMs: atMs });
      continue;
    }
    found.numbers.push(number);
    found.oldestMs = Math.min(found.oldestMs, atMs);
    found.newestMs = Math.max(found.newestMs, atMs);
  }
  const shares: BlockShare[] = [];
  for (const [group, { numbers, oldestMs, newestMs }] of groups) {
    const jobs = numbers.length;
    const bytes = Math.ceil((blockBytes * jobs) / placements.length);
    shares.push({ group, jobs, bytes, oldestMs, newestMs, numbers: groups.size === 1 ? undefined : numbers });
  }
  return shares;
}
