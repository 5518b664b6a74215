import { parseJobId } from '@synod/jobs';
import type { BatchShare, BlockKey, GroupTotal, HistoryStore } from '@synod/storage';
import { parseGroup } from './history-groups.js';
import type { Group } from './history-groups.js';
import type { Cut, RetentionRules, SizeCut } from './retention-rules.js';

// Chooses the batches that a pass of pruning visits, from the store's index of groups. No record is read here.

export interface PlannedCut {
  readonly batch: BlockKey;
  readonly group: string;
  readonly cut: Cut;
}

export interface PlanSources {
  readonly store: Pick<HistoryStore, 'groups' | 'sharesOf'>;
  /** Accounts for work, in the units of `SlicedWork`, and lets the event loop turn when enough was done. */
  readonly pace: () => Promise<void>;
}

/** Which jobs a pass examines for their age. */
export interface AgeScope {
  /** If false, only the queues' retention applies. */
  readonly withGeneralLimit: boolean;
  /** If true, the pass also looks for parents that have finished, and for runs that their schedule no longer keeps. */
  readonly withReview: boolean;
}

/** The most batches that one group loses in one pass for lack of room. The next pass takes the rest. */
const MAX_EVICTED_BATCHES = 20_000;
const MAX_SHARES_PER_READ = 512;

export async function* ageCuts(
  sources: PlanSources,
  rules: RetentionRules,
  { withGeneralLimit, withReview }: AgeScope,
): AsyncGenerator<PlannedCut> {
  const groups = [...sources.store.groups.keys()].map((name) => ({ name, group: parseGroup(name) }));
  // A parent with a keep policy goes only in a review. That pass reads all of its child jobs, which then go with it.
  const needsReview = ({ keep, kind }: Group): boolean => keep !== undefined && kind === 'linked';
  const mayDropParents = withReview && groups.some(({ group }) => needsReview(group));
  const strictestBeforeMs = Math.max(rules.strictestBeforeMs(), mayDropParents ? rules.recentFromMs : -Infinity);
  // Child jobs come first, so that they still find their parents.
  groups.sort((left, right) => Number(right.group.kind === 'child') - Number(left.group.kind === 'child'));
  for (const { name, group } of groups) {
    if (needsReview(group) && !withReview) continue;
    const limit = rules.ageLimit(group);
    const { setting } = limit;
    const applies = (withGeneralLimit || setting !== 'historyFor') && (limit.isFirm || group.keptBy === undefined);
    let beforeMs = applies ? limit.beforeMs : -Infinity;
    if (group.kind === 'child') beforeMs = strictestBeforeMs;
    if (group.outcome === 'pending' && withReview) beforeMs = Infinity;
    const releasedThroughSlot = withReview ? lastUnkeptSlot(group, rules) : -1;
    if (beforeMs === -Infinity && releasedThroughSlot < 0) continue;
    for await (const { batch, oldestMs } of sharesOf(sources, name)) {
      const isReleased = batch.slot <= releasedThroughSlot;
      if (!isReleased && oldestMs >= beforeMs) break;
      yield { batch, group: name, cut: { kind: 'age', beforeMs: isReleased ? Infinity : beforeMs, setting } };
    }
  }
}

/** Jobs that entered the history before a schedule's oldest kept run was created belong to older runs. */
function lastUnkeptSlot({ keptBy }: Group, rules: RetentionRules): number {
  if (keptBy === undefined) return -1;
  const oldestId = rules.oldestKeptRun(keptBy);
  return oldestId === undefined ? Infinity : (parseJobId(oldestId)?.slot ?? -1);
}

/**
 * Evicts the oldest jobs of the largest queues, down to `maxRecords`. Jobs that a schedule keeps don't count. The child
 * jobs of a queue's unfinished parents count as another queue, so that the queue's other jobs don't push them out.
 */
export function countCuts(sources: PlanSources, maxRecords: number, heldFromSlot: number): AsyncGenerator<PlannedCut> {
  const userOf = ({ queue, outcome, keptBy }: Group): string | undefined => {
    if (keptBy !== undefined) return undefined;
    return outcome === 'pending' ? `unfinished in ${queue}` : queue;
  };
  return sizeCuts(sources, { userOf, measure: 'jobs', limit: maxRecords, setting: 'historyJobs', heldFromSlot });
}

/** Evicts the oldest kept jobs of the schedules that keep the most bytes, down to `maxBytes`. */
export function budgetCuts(sources: PlanSources, maxBytes: number): AsyncGenerator<PlannedCut> {
  const userOf = ({ keptBy }: Group) => keptBy;
  const setting = 'keptRunsBudget';
  return sizeCuts(sources, { userOf, measure: 'bytes', limit: maxBytes, setting, heldFromSlot: Infinity });
}

interface Pool extends Pick<SizeCut, 'setting' | 'heldFromSlot'> {
  /** Returns undefined for a group outside the pool. */
  readonly userOf: (group: Group) => string | undefined;
  readonly measure: keyof GroupTotal;
  readonly limit: number;
}

async function* sizeCuts(sources: PlanSources, pool: Pool): AsyncGenerator<PlannedCut> {
  const { measure, setting, heldFromSlot } = pool;
  const users = new Map<string, { size: number; groups: string[] }>();
  for (const [name, total] of sources.store.groups) {
    const userName = pool.userOf(parseGroup(name));
    if (userName === undefined) continue;
    const user = users.get(userName) ?? { size: 0, groups: [] };
    users.set(userName, user);
    user.size += total[measure];
    user.groups.push(name);
  }
  const sizes = [...users.values()].map(({ size }) => size);
  const level = fairLevel(sizes, pool.limit);
  for (const { size, groups } of users.values()) {
    if (size <= level) continue;
    const shares = await oldestShares(sources, groups, pool, size - level);
    const throughMs = shares.at(-1)?.turnMs ?? 0;
    let surplus = size - level;
    for (const share of shares) {
      const jobs = Math.min(share.jobs, Math.ceil((share.jobs * surplus) / share[measure]));
      yield { batch: share.batch, group: share.group, cut: { kind: 'size', setting, jobs, throughMs, heldFromSlot } };
      surplus -= share[measure];
    }
  }
}

/**
 * Returns how much each user of a pool may keep, so that the largest users lose first and all together keep `limit`.
 * The level is rounded up, so they keep less than one unit more each. Returns Infinity if everything fits.
 */
export function fairLevel(sizes: readonly number[], limit: number): number {
  if (sizes.reduce((sum, size) => sum + size, 0) <= limit) return Infinity;
  let room = limit;
  let level = 0;
  for (const [at, size] of sizes.toSorted((left, right) => left - right).entries()) {
    level = Math.ceil(room / (sizes.length - at));
    if (size >= level) break;
    room -= size;
  }
  return level;
}

interface Candidate extends BatchShare {
  readonly group: string;
  /** The time by which shares of different groups take turns. */
  turnMs: number;
}

/** Returns the oldest shares of these groups, oldest first, until they add up to `surplus`. */
async function oldestShares(
  sources: PlanSources,
  groups: readonly string[],
  { measure, heldFromSlot }: Pool,
  surplus: number,
): Promise<readonly Candidate[]> {
  const linked: Candidate[] = [];
  const others: Candidate[] = [];
  for (const group of groups) {
    const candidates = parseGroup(group).kind === 'linked' ? linked : others;
    const end = candidates.length + MAX_EVICTED_BATCHES;
    let size = 0;
    for await (const share of sharesOf(sources, group)) {
      if (size >= surplus || candidates.length >= end) break;
      candidates.push({ group, turnMs: share.oldestMs, ...share });
      size += share[measure];
    }
  }
  // A dead letter enters the history long after it has finished. It goes with the other jobs of its batch, so that
  // their blocks are dropped whole. Linked jobs go by their times, because a child job may have its parent's.
  let turnMs = 0;
  others.sort((left, right) => left.batch.slot - right.batch.slot || left.batch.part - right.batch.part);
  for (const share of others) share.turnMs = turnMs = Math.max(turnMs, share.oldestMs);
  const inTurn = [...others, ...linked].sort((left, right) => left.turnMs - right.turnMs);
  let size = 0;
  const last = inTurn.findIndex((share) => (size += share[measure]) >= surplus);
  return inTurn
    .slice(0, Math.min(last < 0 ? Infinity : last + 1, MAX_EVICTED_BATCHES))
    .filter(({ batch }) => batch.slot < heldFromSlot);
}

/** Yields a group's shares, oldest first. Most callers want only the first, so the reads start small. */
async function* sharesOf({ store, pace }: PlanSources, group: string): AsyncGenerator<BatchShare> {
  let after: BatchShare | undefined;
  for (let limit = 1; ; limit = Math.min(8 * limit, MAX_SHARES_PER_READ)) {
    const shares = store.sharesOf(group, after, limit);
    await pace();
    yield* shares;
    if (shares.length < limit) return;
    after = shares.at(-1);
  }
}
