import { parseJobId } from '@synod/jobs';
import type { JobId, JobRecord } from '@synod/jobs';
import { compareKeys, textOfKey } from '@synod/storage';
import type { BatchChange, BlockKey, BlockSummary, HistoryStore, StoredBlock } from '@synod/storage';
import type { TimeSlices } from '../time-slices.js';
import { editBlock } from './block-edits.js';
import type { BlockEdit, EditJob } from './block-edits.js';
import { NoteChanges } from './history-horizons.js';

export interface HistoryEditorModules {
  readonly store: HistoryStore;
  readonly timeSlices: TimeSlices;
  /** Returns a block's jobs: none if they are lost, and undefined if the block is damaged and may yet be repaired. */
  readonly read: (block: BlockKey) => readonly JobRecord[] | undefined;
  /** Called after blocks have changed. */
  readonly changed: () => void;
}

/** Says what becomes of a block: it is removed unread, or each of its jobs is edited. Undefined leaves it alone. */
export type PlanBlock = (block: BlockSummary, notes: NoteChanges) => 'removed' | EditJob | undefined;

export interface BatchPlan {
  readonly batch: BlockKey;
  readonly planBlock: PlanBlock;
}

/**
 * Roughly how many LMDB keys or pages one transaction changes, so that other writes can run in between. A transaction
 * takes at least one batch.
 */
const CHANGED_AT_ONCE = 1_000;
const KEYS_PER_BATCH = 10;
/** Filtering this many jobs out of the index rows takes about as long as changing one key. */
const JOBS_PER_KEY = 5;
const PAGE_BYTES = 4_096;

/** Takes jobs out of the stored blocks, in transactions of bounded size, and without blocking the event loop. */
export class HistoryEditor {
  private lastStep: Promise<unknown> = Promise.resolve();

  constructor(private readonly modules: HistoryEditorModules) {}

  /** Await this between two steps of an edit. It lets the event loop turn when the slice of time is used up. */
  readonly pace = (): Promise<void> => this.modules.timeSlices.run(() => undefined);

  /** Runs `step` after all earlier steps. Code that reads a block and writes it back must run this way. */
  exclusive<Result>(step: () => Promise<Result>): Promise<Result> {
    const result = this.lastStep.then(step);
    this.lastStep = result.catch(() => undefined);
    return result;
  }

  /** Changes only the notes. */
  note(change: (notes: NoteChanges) => void): Promise<void> {
    return this.exclusive(async () => {
      const notes = new NoteChanges(this.modules.store.notes);
      change(notes);
      await this.commit([], notes);
    });
  }

  /** Carries out plans for different batches, oldest first. Resolves with false if a damaged block was left alone. */
  async edit(plans: Iterable<BatchPlan>): Promise<boolean> {
    const waiting = [...plans].sort((left, right) => compareKeys(right.batch, left.batch));
    let isComplete = true;
    while (waiting.length > 0) isComplete = (await this.exclusive(() => this.editSome(waiting))) && isComplete;
    return isComplete;
  }

  /**
   * Removes the records of these jobs, each up to the slot that it is mapped to. Resolves with false if a damaged block
   * may still hold one.
   */
  async remove(jobs: ReadonlyMap<JobId, number>): Promise<boolean> {
    const blocks: StoredBlock[] = [];
    for (const [jobId, throughSlot] of jobs) {
      for (const block of this.blocksOf(jobId)) if (block.slot <= throughSlot) blocks.push(block);
      await this.pace();
    }
    const editOf =
      ({ slot }: BlockKey): EditJob =>
      ({ jobId }) =>
        slot <= (jobs.get(jobId) ?? -1) ? 'removed' : undefined;
    return this.edit(plansFor(blocks, editOf));
  }

  /** Removes whole blocks, without reading them. */
  async removeBlocks(keys: readonly BlockKey[]): Promise<void> {
    const blocks = keys.flatMap(({ slot, part }) => {
      const batch = this.modules.store.batchOf({ slot, part });
      return batch === undefined ? [] : [{ slot, part, batch }];
    });
    await this.edit(plansFor(blocks, () => 'removed'));
  }

  /** Returns the stored blocks that hold a record of the job. */
  blocksOf(jobId: JobId): readonly StoredBlock[] {
    const place = parseJobId(jobId);
    return place === undefined ? [] : [...this.modules.store.blocksOf(place)];
  }

  /** Takes plans from the end of `waiting`, as many as one transaction should hold. */
  private async editSome(waiting: BatchPlan[]): Promise<boolean> {
    const { store, read } = this.modules;
    const notes = new NoteChanges(store.notes);
    const changes: BatchChange[] = [];
    let isComplete = true;
    for (let weight = 0; weight < CHANGED_AT_ONCE && waiting.length > 0;) {
      const { batch, planBlock } = waiting.pop() as BatchPlan;
      const blocks = store.batch(batch);
      const removed: BlockKey[] = [];
      const replaced: BatchChange['replaced'][number][] = [];
      for (const block of blocks) {
        const plan = planBlock(block, notes);
        let edit: BlockEdit = plan === 'removed' ? plan : undefined;
        if (typeof plan === 'function') {
          const records = read({ slot: block.slot, part: block.part });
          isComplete &&= records !== undefined;
          edit = records && (await editBlock(block, records, plan, this.pace));
          await this.pace();
        }
        if (edit === 'removed') removed.push(block);
        else if (edit !== undefined) replaced.push(edit);
      }
      if (removed.length + replaced.length > 0) changes.push({ batch, removed, replaced });
      weight += KEYS_PER_BATCH + weightOf(blocks);
      await this.pace();
    }
    await this.commit(changes, notes);
    return isComplete;
  }

  private async commit(changes: readonly BatchChange[], noteChanges: NoteChanges): Promise<void> {
    const notes = noteChanges.finish();
    if (changes.length === 0 && notes.size === 0) return;
    await this.modules.store.rewrite(changes, notes);
    if (changes.length > 0) this.modules.changed();
  }
}

/** Returns one plan for each batch, which changes only the given blocks. */
function plansFor(blocks: readonly StoredBlock[], planOf: (block: BlockKey) => 'removed' | EditJob): BatchPlan[] {
  const wanted = new Set(blocks.map(textOfKey));
  const batches = new Map(blocks.map(({ batch }) => [textOfKey(batch), batch]));
  const planBlock: PlanBlock = (block) => (wanted.has(textOfKey(block)) ? planOf(block) : undefined);
  return [...batches.values()].map((batch) => ({ batch, planBlock }));
}

function weightOf(blocks: readonly BlockSummary[]): number {
  let weight = blocks.length;
  for (const { shares } of blocks)
    for (const { jobs, bytes } of shares) weight += jobs / JOBS_PER_KEY + bytes / PAGE_BYTES;
  return weight;
}
