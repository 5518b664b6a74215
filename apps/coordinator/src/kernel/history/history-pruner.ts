import type { Clock } from '@synod/base';
import type { JobId, JobRecord } from '@synod/jobs';
import { textOfKey } from '@synod/storage';
import type { BlockKey, BlockShare, BlockSummary, HistoryStore } from '@synod/storage';
import type { HistoryEditor, PlanBlock } from './history-editor.js';
import { parseGroup } from './history-groups.js';
import type { Group } from './history-groups.js';
import type { NoteChanges } from './history-horizons.js';
import { KEPT_RUNS_BYTES } from './history-limits.js';
import { ageCuts, budgetCuts, countCuts } from './prune-plan.js';
import type { PlannedCut, PlanSources } from './prune-plan.js';
import { RetentionRules } from './retention-rules.js';
import type { Cut, RetentionSources } from './retention-rules.js';

/** An external store that copies finished jobs from the history. */
export interface HistoryReader {
  /**
   * Returns the log slot at which the external store continues copying. The jobs that moved to the history in this slot
   * or later still have to be copied. Never rejects.
   */
  neededFromSlot(): Promise<number>;
  /** Called when the history has deleted `jobs` finished jobs that the external store may not have copied yet. */
  missed(jobs: number): void;
}

export interface HistoryPrunerModules extends RetentionSources {
  readonly store: HistoryStore;
  readonly editor: HistoryEditor;
  readonly clock: Clock;
}

/**
 * How many extra finished jobs, beyond `maxRecords`, are kept while an external store has not copied them yet. The
 * limit keeps the disk from filling up if that store stays unreachable.
 */
const MAX_HELD_JOBS = 1_000_000;
/** The most cuts that are collected before they are carried out. All cuts of one batch then cost one rewrite. */
const MAX_COLLECTED_CUTS = 50_000;
/**
 * A review reads records that mostly stay. The pause after it grows with their number, which keeps reviews at about a
 * hundredth of a core.
 */
const REVIEW_PAUSE_MS_PER_JOB = 1;
const REVIEW_PAUSE_MS_PER_KEPT_GROUP = 10;

/** Applies the history's limits, the queues' retention and the schedules' kept runs (ADR 0045). */
export class HistoryPruner {
  private nextReviewMs = -Infinity;
  private readonly sources: PlanSources;

  constructor(private readonly modules: HistoryPrunerModules) {
    this.sources = { store: modules.store, pace: modules.editor.pace };
  }

  /** Drops the jobs whose queue's retention has ended. */
  async applyRetention(): Promise<void> {
    const rules = new RetentionRules(this.modules, this.modules.clock.wallMs());
    await this.carryOut(ageCuts(this.sources, rules, { withGeneralLimit: false, withReview: false }), rules);
  }

  async applyAllLimits(reader: HistoryReader | undefined): Promise<void> {
    const { sources } = this;
    const { store, limits, clock } = this.modules;
    const rules = new RetentionRules(this.modules, clock.wallMs());
    const withReview = clock.monotonicMs() >= this.nextReviewMs;
    if (withReview) this.nextReviewMs = clock.monotonicMs() + this.reviewPauseMs();
    // Jobs that are too old go even if the external store has not copied them yet. That store would delete them too.
    await this.carryOut(ageCuts(sources, rules, { withGeneralLimit: true, withReview }), rules);
    const heldFromSlot = (await reader?.neededFromSlot()) ?? Infinity;
    await this.carryOut(countCuts(sources, limits.maxRecords, heldFromSlot), rules);
    if (reader !== undefined && store.jobCount > limits.maxRecords + MAX_HELD_JOBS) {
      const dropped = await this.carryOut(countCuts(sources, limits.maxRecords + MAX_HELD_JOBS, Infinity), rules);
      if (dropped > 0) reader.missed(dropped);
    }
    await this.carryOut(budgetCuts(sources, limits.keptRunsBytes ?? KEPT_RUNS_BYTES), rules);
  }

  private reviewPauseMs(): number {
    let pauseMs = 0;
    for (const [name, { jobs }] of this.modules.store.groups) {
      const { outcome, keptBy } = parseGroup(name);
      if (outcome === 'pending') pauseMs += jobs * REVIEW_PAUSE_MS_PER_JOB;
      else if (keptBy !== undefined) pauseMs += REVIEW_PAUSE_MS_PER_KEPT_GROUP;
    }
    return pauseMs;
  }

  /** Resolves with the number of jobs that were dropped. */
  private async carryOut(planned: AsyncIterable<PlannedCut>, rules: RetentionRules): Promise<number> {
    let cuts = new Cuts(this.modules.editor, rules);
    let dropped = 0;
    for await (const cut of planned) {
      cuts.add(cut);
      if (cuts.count < MAX_COLLECTED_CUTS) continue;
      dropped += await cuts.carryOut();
      cuts = new Cuts(this.modules.editor, rules);
    }
    return dropped + (await cuts.carryOut());
  }
}

interface GroupCut {
  readonly group: Group;
  readonly cut: Cut;
}

type CutsByGroup = Map<string, GroupCut>;

/** The cuts that are carried out together. */
class Cuts {
  count = 0;
  private dropped = 0;
  private readonly batches = new Map<string, { readonly batch: BlockKey; readonly cuts: CutsByGroup }>();
  /** The retried jobs whose turn has come, each with the last slot that may hold an earlier record. */
  private readonly outdated = new Map<JobId, number>();

  constructor(
    private readonly editor: HistoryEditor,
    private readonly rules: RetentionRules,
  ) {}

  add({ batch, group, cut }: PlannedCut): void {
    const key = textOfKey(batch);
    if (!this.batches.has(key)) this.batches.set(key, { batch, cuts: new Map() });
    this.batches.get(key)?.cuts.set(group, { group: parseGroup(group), cut });
    this.count += 1;
  }

  /** Resolves with the number of jobs that were dropped. */
  async carryOut(): Promise<number> {
    await this.editor.edit(
      [...this.batches.values()].map(({ batch, cuts }) => {
        const planBlock: PlanBlock = (block, notes) => this.planBlock(block, cuts, notes);
        return { batch, planBlock };
      }),
    );
    await this.editor.remove(this.outdated);
    return this.dropped;
  }

  private planBlock(block: BlockSummary, cuts: CutsByGroup, notes: NoteChanges): ReturnType<PlanBlock> {
    let isReached = false;
    let isWhole = true;
    for (const share of block.shares) {
      const planned = cuts.get(share.group);
      const reachesShare = planned !== undefined && reaches(planned.cut, block, share);
      isReached ||= reachesShare;
      isWhole &&= reachesShare && planned.group.kind === 'plain' && takesAll(planned.cut, share);
    }
    if (!isReached) return undefined;
    if (isWhole) {
      for (const share of block.shares) {
        const { group, cut } = cuts.get(share.group) as GroupCut;
        if (cut.kind === 'size') cut.jobs -= share.jobs;
        notes.droppedFromQueue(group.queue, share.newestMs, cut.setting);
        this.dropped += share.jobs;
      }
      return 'removed';
    }
    return (record, name) => {
      const planned = cuts.get(name);
      if (planned === undefined) return undefined;
      const { group, cut } = planned;
      if (cut.kind === 'size') {
        if (cut.jobs <= 0) return undefined;
        cut.jobs -= 1;
      }
      const fate = this.rules.fateOf(record, group, cut);
      if (fate === undefined || 'group' in fate) return fate;
      if (this.waitsForEarlierRecords(record, block, notes)) return undefined;
      const { finishedAtMs = 0 } = record;
      notes.droppedFromQueue(fate.queue, finishedAtMs, fate.setting);
      if (fate.schedule) notes.droppedFromSchedule(fate.schedule.scheduleId, finishedAtMs, fate.schedule.setting);
      this.dropped += 1;
      return 'removed';
    };
  }

  /**
   * An earlier record of a retried job would become visible again. So it is removed first, and the job's last record
   * stays until the next pass.
   */
  private waitsForEarlierRecords({ jobId, retriedAtMs }: JobRecord, block: BlockKey, notes: NoteChanges): boolean {
    if (retriedAtMs === undefined || !this.editor.blocksOf(jobId).some(({ slot }) => slot < block.slot)) return false;
    this.outdated.set(jobId, block.slot - 1);
    notes.outdated(jobId, block.slot - 1);
    return true;
  }
}

function reaches(cut: Cut, block: BlockKey, share: BlockShare): boolean {
  return cut.kind === 'age' ? share.oldestMs < cut.beforeMs : cut.jobs > 0 && block.slot < cut.heldFromSlot;
}

function takesAll(cut: Cut, share: BlockShare): boolean {
  return cut.kind === 'age' ? share.newestMs < cut.beforeMs : share.jobs <= cut.jobs;
}
