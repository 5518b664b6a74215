import type { JobId } from '@synod/jobs';

// What the history remembers about the jobs that it has dropped. It is stored in the store's notes, in the transaction
// that drops the jobs, and travels to other members and into backups.

/** The settings that make the history drop jobs. */
export type RetentionSetting =
  | 'historyJobs'
  | 'historyFor'
  | 'keepSucceeded'
  | 'keepFailed'
  | 'keepRuns'
  | 'keep'
  | 'keptRunsBudget';

/** How far back the history is complete. A job that a user has deleted doesn't count. */
export interface HistoryHorizon {
  /** No job that finished at or after this time was dropped. In Unix milliseconds. */
  readonly completeFromMs: number;
  /** The setting that dropped the last job before that time. */
  readonly setting: RetentionSetting;
  /** In the horizon of the whole history: the queue of that job, if it is known. */
  readonly queue?: string | undefined;
  /** True while the task store, which may have the dropped jobs, can't be read. Never stored. */
  readonly isStoreUnreachable?: boolean;
}

export interface HorizonScope {
  readonly queue?: string | undefined;
  readonly schedule?: string | undefined;
}

type Notes = ReadonlyMap<string, object>;

/** Says that a retried job was dropped, and that its records up to this slot must go on all members. */
interface Outdated {
  readonly throughSlot: number;
}

const WHOLE_HISTORY = 'all';
/** A horizon for all jobs that is only assumed, because an older version may have applied its age limit. */
const ASSUMED = 'assumed';
const QUEUE = 'queue ';
const SCHEDULE = 'schedule ';
const OUTDATED = 'outdated ';
/**
 * The most notes with each of the three prefixes. Beyond that, the oldest tenth is deleted. The note that is named by a
 * prefix alone holds the latest of the deleted horizons, and applies to every queue or every schedule.
 */
export const MAX_NOTES_OF_A_KIND = 10_000;

/** Returns undefined if no job of this scope was ever dropped. An empty name is no restriction. */
export function horizonOf(notes: Notes, { queue = '', schedule = '' }: HorizonScope): HistoryHorizon | undefined {
  const read = (name: string) => notes.get(name) as HistoryHorizon | undefined;
  const assumed = read(ASSUMED);
  const ofQueue = later(later(read(QUEUE + queue), read(QUEUE)), assumed);
  const ofSchedule = later(later(read(SCHEDULE + schedule), read(SCHEDULE)), assumed);
  if (schedule === '') return queue === '' ? later(read(WHOLE_HISTORY), assumed) : ofQueue;
  if (queue === '' || ofSchedule === undefined) return ofSchedule;
  return ofQueue !== undefined && ofQueue.completeFromMs >= ofSchedule.completeFromMs ? ofSchedule : ofQueue;
}

export function hasAssumedHorizon(notes: Notes): boolean {
  return notes.has(ASSUMED);
}

/** Returns the jobs whose earlier records are outdated, each with the last slot of those records. */
export function outdatedJobs(notes: Notes): ReadonlyMap<JobId, number> {
  const outdated = [...notes].filter(([name]) => name.startsWith(OUTDATED));
  return new Map(outdated.map(([name, note]) => [name.slice(OUTDATED.length), (note as Outdated).throughSlot]));
}

/** Encodes the notes for a copy of the history that ends at `throughSlot`. */
export function encodeRemovals(notes: Notes, throughSlot: number): Uint8Array {
  const applies = ([name, note]: readonly [string, object]): boolean =>
    !name.startsWith(OUTDATED) || (note as Outdated).throughSlot < throughSlot;
  return Buffer.from(JSON.stringify([...notes].filter(applies)));
}

/** Collects the changes of the notes for one transaction. A note only ever moves forward. */
export class NoteChanges {
  private readonly changes = new Map<string, object | undefined>();

  constructor(private readonly notes: Notes) {}

  droppedFromQueue(queue: string, finishedAtMs: number, setting: RetentionSetting): void {
    const completeFromMs = finishedAtMs + 1;
    this.advance(QUEUE + queue, { completeFromMs, setting });
    this.advance(WHOLE_HISTORY, { completeFromMs, setting, queue });
  }

  droppedFromSchedule(scheduleId: string, finishedAtMs: number, setting: RetentionSetting): void {
    this.advance(SCHEDULE + scheduleId, { completeFromMs: finishedAtMs + 1, setting });
  }

  /** Notes that jobs of any queue and any schedule may be gone before the horizon. */
  droppedFromAll(horizon: HistoryHorizon): void {
    for (const name of [WHOLE_HISTORY, QUEUE, SCHEDULE]) this.advance(name, horizon);
  }

  /** Like `droppedFromAll`, but {@link withdrawAssumption} takes it back. */
  assumeDropped(horizon: HistoryHorizon): void {
    this.advance(ASSUMED, horizon);
  }

  withdrawAssumption(): void {
    this.changes.set(ASSUMED, undefined);
  }

  outdated(jobId: JobId, throughSlot: number): void {
    this.advance(OUTDATED + jobId, { throughSlot });
  }

  /** Adds what {@link encodeRemovals} has encoded on another member. */
  inherit(removals: Uint8Array): void {
    const notes = JSON.parse(Buffer.from(removals).toString()) as readonly [string, HistoryHorizon | Outdated][];
    for (const [name, note] of notes) this.advance(name, note);
  }

  /** Returns the changes for `HistoryStore.rewrite`, including the deletions that keep the notes within their limit. */
  finish(): ReadonlyMap<string, object | undefined> {
    const added = [...this.changes.keys()].filter((name) => !this.notes.has(name));
    if (this.notes.size + added.length <= MAX_NOTES_OF_A_KIND) return this.changes;
    for (const prefix of [QUEUE, SCHEDULE, OUTDATED]) {
      if (added.some((name) => name.startsWith(prefix))) this.limit(prefix, [...this.notes.keys(), ...added]);
    }
    return this.changes;
  }

  private limit(prefix: string, allNames: readonly string[]): void {
    const names = allNames.filter((name) => name.startsWith(prefix) && name !== prefix);
    if (names.length <= MAX_NOTES_OF_A_KIND) return;
    const notes = names.map((name) => [name, this.read(name) as HistoryHorizon | Outdated] as const);
    notes.sort(([, left], [, right]) => positionOf(right) - positionOf(left));
    for (const [name, note] of notes.slice(0.9 * MAX_NOTES_OF_A_KIND)) {
      if (prefix !== OUTDATED) this.advance(prefix, note);
      this.changes.set(name, undefined);
    }
  }

  private read(name: string): HistoryHorizon | Outdated | undefined {
    return (this.changes.get(name) ?? this.notes.get(name)) as HistoryHorizon | Outdated | undefined;
  }

  private advance(name: string, note: HistoryHorizon | Outdated): void {
    const known = this.read(name);
    if (known === undefined || positionOf(note) > positionOf(known)) this.changes.set(name, note);
  }
}

function positionOf(note: HistoryHorizon | Outdated): number {
  return 'throughSlot' in note ? note.throughSlot : note.completeFromMs;
}

function later(left: HistoryHorizon | undefined, right: HistoryHorizon | undefined): HistoryHorizon | undefined {
  return left === undefined || (right !== undefined && right.completeFromMs > left.completeFromMs) ? right : left;
}
