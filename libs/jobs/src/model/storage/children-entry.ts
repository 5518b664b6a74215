import { Heap } from '@synod/base';
import type { JobSpec, Step } from '../records/jobs/job.js';
import type { JobEntry } from './job-entry.js';
import type { SharedSpec } from './shared-specs.js';
import { hasEnded, ChildStates } from '../records/workflows/child-states.js';
import type { PartState } from '../records/workflows/child-states.js';
import type {
  ChildNote,
  ChildrenRecord,
  MissingJournal,
  PendingChange,
  TasksRecord,
} from '../records/workflows/workflow.js';
import { sumAllowedFailures } from '../records/workflows/allowed-failures.js';
import { journalBytesOfNote, journalFieldsOf } from '../records/journals/kept-journals.js';
import { unitsOfKeptValues } from '../records/values/kept-values.js';
import { waitsForRun } from '../records/workflows/marked-steps.js';
import { SKIPPED_ITEM_UNITS } from '../records/workflows/skipped-items.js';
import { graphOf, stepsOf } from '../records/workflows/step-graph.js';
import type { AwaitedRun } from '../records/schedules/awaited-run.js';
import type { HeldBack } from '../records/schedules/day-uses.js';
import { runWaitIndexes } from '../records/schedules/upstreams.js';
import { hasMaskedResult } from '../records/workflows/result-alterations.js';
import type { TurnState } from '../records/schedules/run-lanes.js';
import { NO_VALUES, valuesOfNote } from '../records/values/named-values.js';
import type { ValueRef } from '../records/values/value-ref.js';

/** About what a note takes apart from its result, in UTF-16 code units. */
const NOTE_UNITS = 64;

/** What each step of a nested workflow counts, with or without a note. It bounds the work of a retry too. */
const STEP_UNITS = 16;

/** What each of a run's `innerSignalKeys` counts, in UTF-16 code units. */
const SIGNAL_KEY_UNITS = 16;

/** Estimates the stored size of a step's progress, in UTF-16 code units. */
export function unitsOfTasks({ size, states, notes, workerIds, isWorkflow }: TasksRecord): number {
  const textUnits = [...states, ...workerIds].reduce((sum, { length }) => sum + length, 0);
  return notes.reduce((sum, note) => sum + unitsOfNote(note), textUnits + (isWorkflow ? STEP_UNITS * size : 0));
}

function unitsOfNote(note: ChildNote): number {
  const { result, reason, outcomes = '', signal, values, tasks } = note;
  const textUnits = result.length + reason.length + outcomes.length + (signal ? NOTE_UNITS + signal.data.length : 0);
  const listUnits = unitsOfIndexes(note) + (values ? unitsOfKeptValues(values) : 0);
  return NOTE_UNITS + textUnits + listUnits + (tasks ? unitsOfTasks(tasks) : 0);
}

function unitsOfIndexes({ skippedItems, emptyItems }: ChildNote): number {
  return SKIPPED_ITEM_UNITS * ((skippedItems?.length ?? 0) + (emptyItems?.length ?? 0));
}

interface StepOrder {
  /**
   * For each workflow step, the number of its dependencies that are still unfinished. A dependency that was cancelled
   * early still counts as unfinished until its own dependencies have finished. The failure of a `watched` dependency
   * sets the number to 0.
   */
  readonly unmet: number[];
  /**
   * The indexes of the steps that can start now. The lowest comes first, so that all replicas start them in the same
   * order.
   */
  readonly due: Heap<number>;
}

/**
 * Tracks the child jobs of one workflow or array. Every field is either saved in {@link ChildrenRecord} or can be
 * rebuilt after a restart.
 */
export class ChildrenEntry {
  steps: readonly Step[];
  states: ChildStates;
  items: readonly string[];
  failure: string;
  resumeAtMs: number;
  deadlineMs: number;
  failedBefore: number;
  /** When the workflow was stopped with clean-up steps left to run, or 0. */
  stoppedAtMs: number;
  startedAtMs: number | undefined;
  turn: TurnState | undefined;
  journalScope: string | undefined;
  missingJournal: MissingJournal | undefined;
  pendingChange: PendingChange | undefined;
  /** Change it with `JobTable.setHeldBack`, which indexes the run. */
  heldBack: HeldBack | undefined;
  hasUnkeptValues: boolean;
  /** The child jobs that have been created and have not finished, by index. */
  readonly live = new Map<number, JobEntry>();
  /** The indexes of the live child jobs whose handlers are suspended. Their state in `states` is `ready`. */
  readonly suspended = new Set<number>();
  resultUnits = 0;
  /** The part of `resultUnits` that references to stored results and to outputs take. */
  valueUnits = 0;
  /** The total size of the notes' `tasks`. See {@link unitsOfTasks}. */
  taskUnits = 0;
  /** The total size of the journals in the notes, including those of the steps' items. */
  journalBytes = 0;
  /** How many notes have a `lastRun`. */
  rememberedRuns = 0;
  /** How many notes have a result in which a secret was masked. */
  maskedResults = 0;
  /** The spec that all tasks of an array share, cached when the first task is created. */
  arrayTaskSpec: SharedSpec | undefined = undefined;
  /** Receives each change of {@link keptUnits}. The backlog sets it while the parent is unfinished. */
  onResize: ((units: number) => void) | undefined = undefined;
  private readonly notes = new Map<number, ChildNote>();
  /** The values of each note that names any, by index. Undefined until a note does. */
  private valuesByNote: Map<number, readonly ValueRef[]> | undefined = undefined;
  private signalKeys: readonly string[] | undefined;
  private order: StepOrder | undefined = undefined;

  constructor(spec: JobSpec, record?: ChildrenRecord) {
    this.steps = stepsOf(spec);
    this.states = new ChildStates(record?.size ?? spec.array?.size ?? this.steps.length, record?.states);
    this.items = record?.items ?? [];
    this.failure = record?.failure ?? '';
    this.resumeAtMs = record?.resumeAtMs ?? 0;
    this.deadlineMs = record?.deadlineMs ?? 0;
    this.failedBefore = record?.failedBefore ?? 0;
    this.stoppedAtMs = record?.stoppedAtMs ?? 0;
    this.startedAtMs = record?.startedAtMs;
    this.turn = record?.turn;
    this.journalScope = record?.journalScope;
    this.missingJournal = record?.missingJournal;
    this.pendingChange = record?.pendingChange;
    this.heldBack = record?.heldBack;
    this.hasUnkeptValues = record?.hasUnkeptValues ?? false;
    this.signalKeys = record?.innerSignalKeys;
    for (const note of record?.notes ?? []) this.note(note.index, note);
  }

  /** The size of the results, the progress, the journals and the keys that are kept for later jobs, in UTF-16 code units. */
  get keptUnits(): number {
    return this.resultUnits + this.taskUnits + this.journalBytes + SIGNAL_KEY_UNITS * (this.signalKeys?.length ?? 0);
  }

  /** See the field of the same name in {@link ChildrenRecord}. */
  get innerSignalKeys(): readonly string[] {
    return this.signalKeys ?? [];
  }

  set innerSignalKeys(keys: readonly string[]) {
    this.onResize?.(SIGNAL_KEY_UNITS * (keys.length - this.innerSignalKeys.length));
    this.signalKeys = keys;
  }

  /** The values that the notes name, in no particular order. */
  get notedValues(): readonly ValueRef[] {
    if (this.valuesByNote === undefined) return NO_VALUES;
    const all: ValueRef[] = [];
    for (const values of this.valuesByNote.values()) for (const value of values) all.push(value);
    return all;
  }

  /** How many steps and items have failed with `allowFailure`, including those inside nested workflows. */
  get allowedFailures(): number {
    return sumAllowedFailures([...this.notes.values()]);
  }

  get nextDueMs(): number | undefined {
    let dueMs = Math.min(this.resumeAtMs || Infinity, this.deadlineMs || Infinity);
    if (this.heldBack !== undefined) {
      for (const { untilMs = Infinity } of this.heldBack.days) dueMs = Math.min(dueMs, untilMs);
    }
    return dueMs === Infinity ? undefined : dueMs;
  }

  /** Adopts the parent's new spec, for the child jobs that are created from now on. */
  respecify(spec: JobSpec): void {
    this.steps = stepsOf(spec);
    this.arrayTaskSpec = undefined;
  }

  /** Sets the list of items that this job iterates over, and adds one child in the state `waiting` for each item. */
  setItems(items: readonly string[]): void {
    this.items = items;
    this.states = new ChildStates(items.length);
  }

  noteOf(index: number): ChildNote {
    return this.notes.get(index) ?? { index, jobId: '', reason: '', result: '' };
  }

  /** Returns the notes of the steps that wait for a schedule, in the order of the workflow. */
  runWaitNotes(): readonly ChildNote[] {
    return runWaitIndexes(this.steps).map((index) => this.noteOf(index));
  }

  notedIndexes(): readonly number[] {
    return [...this.notes.keys()];
  }

  note(index: number, changes: Partial<ChildNote>): void {
    this.replaceNote(index, Object.assign({}, this.noteOf(index), changes));
  }

  /** Records the day that the unfinished step at `index` waits for, both here and in the step's job. */
  setAwaited(index: number, awaited: AwaitedRun): void {
    this.note(index, { awaited });
    this.live.get(index)?.setAwaited(awaited);
  }

  /**
   * Records that the child job at `index` has finished or will never run. `reason` is stored for workflow steps, but
   * not for array tasks.
   */
  end(index: number, state: PartState, reason: string): void {
    this.states.set(index, state);
    this.live.delete(index);
    this.suspended.delete(index);
    if (reason !== '' && this.steps.length > 0) this.note(index, { reason });
    if (this.order?.unmet[index] === 0) this.reach(this.order, [index]);
  }

  /** Returns the index of the first waiting step whose dependencies have all finished. */
  dueStep(): number | undefined {
    const { due } = (this.order ??= this.orderOfSteps());
    while (due.first !== undefined && this.states.get(due.first) !== 'waiting') due.pop();
    return due.first;
  }

  /** Makes {@link dueStep} pass over the step that it has just returned, until {@link restoreDueSteps} gets that step. */
  skipDueStep(): void {
    this.order?.due.pop();
  }

  restoreDueSteps(indexes: readonly number[]): void {
    for (const index of indexes) this.order?.due.push(index);
  }

  /** Whether the child at `index` is a step that runs even after its workflow was cancelled or timed out. */
  isCleanUp(index: number): boolean {
    return this.steps[index]?.always === true;
  }

  /** Whether the step at `index` has ended with a failure, or with failed items, that `allowFailure` permits. */
  hasAllowedFailure(index: number): boolean {
    return this.notes.get(index)?.allowedFailures !== undefined;
  }

  /** Whether the child at `index` has an allowed failure itself, or is a nested workflow that has succeeded despite one. */
  containsAllowedFailure(index: number): boolean {
    return this.hasAllowedFailure(index) || this.notes.get(index)?.innerFailures !== undefined;
  }

  /** Whether the step at `needed` has failed, and so starts the step at `index` whatever its other needs are. */
  startsByFailure(index: number, needed: number): boolean {
    const { name } = this.steps[needed] as Step;
    return this.states.get(needed) === 'failed' && this.steps[index]?.needs[name] === 'watched';
  }

  /** Whether a step has succeeded with failed items, and had no room to keep them, so that a retry repeats all. */
  hasLostItems(index: number): boolean {
    return (
      this.states.get(index) === 'succeeded' &&
      this.containsAllowedFailure(index) &&
      this.noteOf(index).tasks === undefined
    );
  }

  /** Returns the indexes of the steps for which {@link hasAllowedFailure} holds, in ascending order. */
  stepsWithAllowedFailures(): readonly number[] {
    return [...this.steps.keys()].filter((index) => this.hasAllowedFailure(index));
  }

  /** Whether later steps get a result of the step at `index`. A step whose items may fail has one even if all did. */
  hasResult(index: number): boolean {
    if (this.isMarkedWithoutResult(index) || this.notes.get(index)?.lacksResult) return false;
    return this.states.get(index) === 'succeeded' || this.notes.get(index)?.outcomes !== undefined;
  }

  /** Whether a retry has marked the step at `index` as succeeded, so that it has neither a result nor outputs. */
  isMarkedWithoutResult(index: number): boolean {
    return this.notes.get(index)?.markedSucceeded === true && !waitsForRun(this.steps[index] as Step);
  }

  /** Like {@link close}, but spares the clean-up steps. Only the first call has an effect on a workflow that has any. */
  stop(timeMs: number): void {
    if (this.stoppedAtMs > 0) return;
    const { states } = this;
    const indexes = [...this.steps.keys()];
    if (!indexes.some((index) => this.isCleanUp(index) && !hasEnded(states.get(index)))) return this.close();
    for (const index of indexes) {
      if (states.get(index) === 'waiting' && !this.isCleanUp(index)) states.set(index, 'cancelled');
    }
    this.stoppedAtMs = Math.max(1, timeMs);
    this.resumeAtMs = this.deadlineMs = 0;
    this.order = undefined;
  }

  /** Cancels the children that have not been created yet, and clears the parent's timers. */
  close(): void {
    this.states.replace('waiting', 'cancelled');
    this.resumeAtMs = this.deadlineMs = 0;
    this.order = this.arrayTaskSpec = undefined;
  }

  /**
   * Sets a finished child back to `waiting`. Everything about it is forgotten, including its signal, except which job
   * last ran it, the keys of its signals, and its journal, about which `carryJournals` decides.
   */
  resetChild(index: number): void {
    const note = this.noteOf(index);
    const { lastRun, signalKeys, handlerSignalKeys } = note;
    const ofRun = lastRun ? { lastRun } : signalKeys && { signalKeys };
    const ofJournal = journalFieldsOf(note);
    const ofHandler = handlerSignalKeys ? { ...ofJournal, handlerSignalKeys } : ofJournal;
    const kept = ofHandler ? { ...ofRun, ...ofHandler } : ofRun;
    this.states.set(index, 'waiting');
    this.replaceNote(index, kept && { index, jobId: '', reason: '', result: '', ...kept });
  }

  forgetTasks(index: number): void {
    const { tasks, hasLostProgress, ...note } = this.noteOf(index);
    if (tasks !== undefined || hasLostProgress) this.replaceNote(index, note);
  }

  /** Opens the progress that a parent has kept for its child job with this spec. */
  static ofTasks(spec: JobSpec, tasks: TasksRecord): ChildrenEntry {
    const parts = new ChildrenEntry(spec);
    parts.resume(tasks);
    return parts;
  }

  /** Continues from the progress that an earlier job of the same step made. Call it before any task is created. */
  resume({ size, states, notes, workerIds, missingJournal }: TasksRecord): void {
    this.missingJournal = missingJournal;
    if (workerIds.length > 0) this.items = workerIds;
    this.states = new ChildStates(size, states);
    for (const note of notes) this.note(note.index, note);
    this.failedBefore = this.states.counts.failed;
  }

  /** Returns the progress of a step's tasks, in the form that {@link resume} takes. */
  toTasks({ broadcast }: JobSpec): TasksRecord {
    const { size, states, notes, items, missingJournal } = this.toRecord();
    return {
      size,
      states,
      notes,
      workerIds: broadcast ? items : [],
      ...(missingJournal && { missingJournal }),
      ...(this.steps.length > 0 && { isWorkflow: true }),
    };
  }

  toRecord(): ChildrenRecord {
    const { states, items, failure, resumeAtMs, deadlineMs, failedBefore, stoppedAtMs, startedAtMs } = this;
    const notes = [...this.notes.values()].sort((left, right) => left.index - right.index);
    return {
      size: states.size,
      states: states.write(),
      notes,
      items,
      failure,
      resumeAtMs,
      deadlineMs,
      failedBefore,
      ...(stoppedAtMs > 0 && { stoppedAtMs }),
      ...(startedAtMs === undefined ? {} : { startedAtMs }),
      ...(this.turn && { turn: this.turn }),
      ...(this.journalScope !== undefined && { journalScope: this.journalScope }),
      ...(this.missingJournal && { missingJournal: this.missingJournal }),
      ...(this.pendingChange && { pendingChange: this.pendingChange }),
      ...(this.heldBack && { heldBack: this.heldBack }),
      ...(this.hasUnkeptValues && { hasUnkeptValues: true }),
      ...(this.signalKeys && { innerSignalKeys: this.signalKeys }),
    };
  }

  replaceNote(index: number, note: ChildNote | undefined): void {
    const unitsBefore = this.keptUnits;
    this.countNote(this.notes.get(index), -1);
    this.countNote(note, 1);
    this.onResize?.(this.keptUnits - unitsBefore);
    if (note === undefined) this.notes.delete(index);
    else this.notes.set(index, note);
    const values = note === undefined ? NO_VALUES : valuesOfNote(note);
    if (values.length === 0) this.valuesByNote?.delete(index);
    else (this.valuesByNote ??= new Map()).set(index, values);
  }

  private countNote(note: ChildNote | undefined, sign: 1 | -1): void {
    if (note === undefined) return;
    this.resultUnits += sign * (note.result.length + (note.outcomes?.length ?? 0));
    this.resultUnits += sign * unitsOfIndexes(note);
    if (note.values !== undefined) {
      const units = sign * unitsOfKeptValues(note.values);
      this.valueUnits += units;
      this.resultUnits += units;
    }
    if (note.tasks !== undefined) this.taskUnits += sign * unitsOfTasks(note.tasks);
    this.journalBytes += sign * journalBytesOfNote(note);
    if (note.lastRun !== undefined) this.rememberedRuns += sign;
    if (hasMaskedResult(note)) this.maskedResults += sign;
  }

  private orderOfSteps(): StepOrder {
    const unmet = graphOf(this.steps).before.map(({ length }) => length);
    const order = { unmet, due: new Heap<number>((left, right) => left < right) };
    this.reach(
      order,
      [...unmet.keys()].filter((index) => unmet[index] === 0),
    );
    return order;
  }

  /**
   * Processes the workflow steps in `reached`, whose dependencies have all finished. An unfinished step is added to
   * `due`, the steps that can start. A finished step lowers the count of unfinished dependencies (`unmet`) of each step
   * that depends on it. A step whose count drops to 0 is processed in turn.
   */
  private reach({ unmet, due }: StepOrder, reached: number[]): void {
    const { behind } = graphOf(this.steps);
    for (const index of reached) {
      if (!hasEnded(this.states.get(index))) {
        due.push(index);
        continue;
      }
      for (const next of behind[index] ?? []) {
        if (unmet[next] === 0) continue;
        unmet[next] = this.startsByFailure(next, index) ? 0 : (unmet[next] as number) - 1;
        if (unmet[next] === 0) reached.push(next);
      }
    }
  }
}
