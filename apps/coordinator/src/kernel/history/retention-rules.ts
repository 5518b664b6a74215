import { FAILED_JOB_LABEL, FINAL_JOB_STATES, MIN_RETENTION_MS, retainedAs, retentionMs, runRefOf } from '@synod/jobs';
import type { JobId, JobRecord, JobsView, RunRef } from '@synod/jobs';
import type { HistoryStore } from '@synod/storage';
import {
  keepClassOf,
  kindOf,
  MAX_GROUPS,
  nameOfGroup,
  OTHER_GROUP,
  OTHER_QUEUES,
  parseGroup,
} from './history-groups.js';
import type { Group, Placement } from './history-groups.js';
import type { RetentionSetting } from './history-horizons.js';
import type { HistoryLimits } from './history-limits.js';

/** What the history reads from the replicated state. */
export type RetentionView = Pick<
  JobsView,
  'appliedSlot' | 'job' | 'retentions' | 'keptRuns' | 'retiredCounts' | 'timeResetSlot'
> &
  Partial<Pick<JobsView, 'keptJobs'>>;

export interface RetentionSources {
  readonly store: Pick<HistoryStore, 'groups'>;
  readonly limits: HistoryLimits;
  /** Without a view, no queue has a retention and no schedule keeps a run. */
  readonly view: () => RetentionView | undefined;
  readonly findInHistory: (jobId: JobId) => JobRecord | undefined;
  /** True while some finished jobs still have to be fetched from other members. */
  readonly hasGap: () => boolean;
}

export interface AgeLimit {
  /** Jobs that finished before this time are too old. */
  readonly beforeMs: number;
  readonly setting: RetentionSetting;
  /** True if a schedule can't keep a run against this limit. */
  readonly isFirm: boolean;
}

/** Examines the jobs of a group that are placed before `beforeMs`. In a `plain` group, all of them are too old. */
export interface AgeCut {
  readonly kind: 'age';
  readonly beforeMs: number;
  readonly setting: RetentionSetting;
}

/** Evicts jobs of a group from one batch, to make room. */
export interface SizeCut {
  readonly kind: 'size';
  readonly setting: 'historyJobs' | 'keptRunsBudget';
  /** How many jobs remain to be evicted. */
  jobs: number;
  /** The same pass evicts the queue's jobs up to this time. */
  readonly throughMs: number;
  /** The blocks from this slot on stay, because the task store may still need them. */
  readonly heldFromSlot: number;
}

export type Cut = AgeCut | SizeCut;

/** Says that a job is dropped, and which horizons that moves. */
export interface Drop {
  readonly queue: string;
  readonly setting: RetentionSetting;
  readonly schedule?: { readonly scheduleId: string; readonly setting: RetentionSetting } | undefined;
}

/** What decides for a job: its outermost parent, or else the job itself. */
interface Root {
  readonly queue: string;
  readonly outcome: Group['outcome'];
  readonly keep: Group['keep'];
  readonly finishedAtMs: number;
  /** True if this job has a parent that is gone. */
  readonly isOrphan: boolean;
  /** The run that the job belongs to, or whose failure started it. */
  readonly run: RunRef | undefined;
}

const MAX_CACHED_ROOTS = 10_000;

/** Returns `name`, or the shared group if there is no room for another. Kept runs and retention always get a group. */
export function admitGroup(name: string, { store, view }: Pick<RetentionSources, 'store' | 'view'>): string {
  if (store.groups.size < MAX_GROUPS || store.groups.has(name)) return name;
  const { queue, keptBy } = parseGroup(name);
  return keptBy !== undefined || view()?.retentions.has(queue) === true ? name : OTHER_GROUP;
}

/** Decides what becomes of finished jobs in one pass of pruning, which starts at `nowMs`. */
export class RetentionRules {
  private readonly roots = new Map<JobId, Root | undefined>();

  constructor(
    private readonly sources: RetentionSources,
    private readonly nowMs: number,
  ) {}

  /** No retention or keep policy drops a job that finished at this time or later. */
  get recentFromMs(): number {
    return this.nowMs - MIN_RETENTION_MS;
  }

  ageLimit({ queue, outcome, keep }: Pick<Group, 'queue' | 'outcome' | 'keep'>): AgeLimit {
    const limit = this.ageLimitOfQueue({ queue, outcome });
    if (keep === undefined) return limit;
    const removedBeforeMs = this.sources.view()?.keptJobs?.removedBeforeMs(queue, keep.outcome) ?? 0;
    const beforeMs = Math.min(this.recentFromMs, Math.max(removedBeforeMs, this.nowMs - keep.forMs));
    if (limit.isFirm && limit.beforeMs > beforeMs) return limit;
    return { beforeMs, setting: 'keep', isFirm: true };
  }

  private ageLimitOfQueue({ queue, outcome }: Pick<Group, 'queue' | 'outcome'>): AgeLimit {
    const { keptForMs, isAgeExplicit = false } = this.sources.limits;
    const general: AgeLimit = { beforeMs: this.nowMs - keptForMs, setting: 'historyFor', isFirm: isAgeExplicit };
    if (outcome === 'pending') return isAgeExplicit ? general : { ...general, beforeMs: -Infinity };
    const keptMs = retentionMs(this.sources.view()?.retentions.get(queue), outcome);
    if (keptMs === undefined || (isAgeExplicit && keptMs > keptForMs)) return general;
    const setting = outcome === 'succeeded' ? 'keepSucceeded' : 'keepFailed';
    return { beforeMs: this.nowMs - keptMs, setting, isFirm: true };
  }

  /** The latest `beforeMs` of any queue's age limit. A child job that is older may have to go with its parent. */
  strictestBeforeMs(): number {
    let beforeMs = this.nowMs - this.sources.limits.keptForMs;
    for (const queue of this.sources.view()?.retentions.keys() ?? []) {
      for (const outcome of ['succeeded', 'failed'] as const)
        beforeMs = Math.max(beforeMs, this.ageLimit({ queue, outcome }).beforeMs);
    }
    return beforeMs;
  }

  /** The id of the oldest run that the schedule keeps, or undefined if it keeps none. */
  oldestKeptRun(scheduleId: string): JobId | undefined {
    return this.sources.view()?.keptRuns.oldestId(scheduleId);
  }

  /**
   * Returns whether a job that a cut has reached is dropped, or where it stays. Returns undefined if that depends on a
   * job that may not have been fetched yet.
   */
  fateOf(record: JobRecord, group: Group, cut: Cut): Drop | Placement | undefined {
    const root = this.rootOf(record);
    if (root === undefined) return undefined;
    // An orphan's group is the last trace of its parent.
    const followsGroup = root.isOrphan && group.queue !== OTHER_QUEUES;
    const queue = followsGroup ? group.queue : root.queue;
    const outcome = followsGroup && group.outcome !== 'pending' ? group.outcome : root.outcome;
    const { keep } = followsGroup ? group : root;
    const atMs = outcome === 'pending' ? (record.finishedAtMs ?? 0) : root.finishedAtMs;
    const kind = kindOf(record) === 'plain' ? 'plain' : 'linked';
    const stay = (keptBy?: string): Placement => {
      return { group: admitGroup(nameOfGroup({ queue, outcome, kind, keptBy, keep }), this.sources), atMs };
    };
    const keeper = this.sources.view()?.keptRuns.includes(root.run) === true ? root.run?.scheduleId : undefined;
    const dropUnlessKept = (setting: RetentionSetting, isFirm: boolean): Drop | Placement =>
      keeper === undefined || isFirm ? this.drop(queue, root.run, setting, isFirm) : stay(keeper);

    if (cut.setting === 'keptRunsBudget') return dropUnlessKept(cut.setting, true);
    const limit = this.ageLimit({ queue, outcome, keep });
    if (atMs < limit.beforeMs) return dropUnlessKept(limit.setting, limit.isFirm);
    if (cut.kind === 'age') return stay(keeper === undefined ? undefined : group.keptBy);
    // A child job waits for the turn of its parent, which may be in another queue or have finished later.
    const place = stay();
    // The child jobs of unfinished parents have a share of their own, and go only if that share is too large.
    const isEarly =
      outcome === 'pending' ? group.outcome !== 'pending' : record.part !== undefined && atMs > cut.throughMs;
    return isEarly || parseGroup(place.group).queue !== group.queue ? place : dropUnlessKept(cut.setting, false);
  }

  private drop(queue: string, run: RunRef | undefined, setting: RetentionSetting, isFirm: boolean): Drop {
    if (run === undefined) return { queue, setting };
    const { scheduleId } = run;
    const isBeyondKeptRuns = !isFirm && this.oldestKeptRun(scheduleId) !== undefined;
    return { queue, setting, schedule: { scheduleId, setting: isBeyondKeptRuns ? 'keepRuns' : setting } };
  }

  private rootOf(job: JobRecord): Root | undefined {
    const { part } = job;
    const parentsRoot = part && this.rootOfId(part.parent);
    if (parentsRoot !== undefined) return parentsRoot;
    const failedId = part === undefined ? job.spec.labels[FAILED_JOB_LABEL] : undefined;
    const failed = failedId === undefined ? undefined : this.find(failedId);
    const lacksRelative = part !== undefined || (failedId !== undefined && failed === undefined);
    if (lacksRelative && this.sources.hasGap()) return undefined;
    return {
      queue: job.spec.queue,
      outcome: FINAL_JOB_STATES.has(job.state) ? retainedAs(job) : 'pending',
      keep: keepClassOf(job),
      finishedAtMs: job.finishedAtMs ?? 0,
      isOrphan: part !== undefined,
      run: runRefOf(job) ?? (failed && runRefOf(failed)),
    };
  }

  private rootOfId(jobId: JobId): Root | undefined {
    if (this.roots.has(jobId)) return this.roots.get(jobId);
    const job = this.find(jobId);
    const root = job && this.rootOf(job);
    if (this.roots.size >= MAX_CACHED_ROOTS) this.roots.clear();
    this.roots.set(jobId, root);
    return root;
  }

  private find(jobId: JobId): JobRecord | undefined {
    return this.sources.view()?.job(jobId) ?? this.sources.findInHistory(jobId);
  }
}
