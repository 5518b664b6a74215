import { isDeepStrictEqual } from 'node:util';
import type { CommandEnvelope } from '../model/commands/commands.js';
import { StateCheck } from '../checkpoints/state-check.js';
import type { StateChange, StateRecord } from '../model/rows/state-record.js';
import type { JobsOptions } from '../model/records/options.js';
import type { AppliedEntry } from '../state-machine/state-machine-port.js';
import type { CheckedJobsStateMachine } from '../state-machine/state-machine.js';
import { restoreJobsStateMachine } from '../state-machine/state-machine.js';
import { readPage, writePage } from '../model/rows/page-records.js';
import { JOB_ROWS } from '../model/storage/job-entry.js';
import { isStoredPack, readStoredPack, rowsOfPack } from '../model/storage/stored-pack.js';
import { compareText } from '../collections/compare.js';

/** A checkpoint as a store keeps it: encoded values by key. */
export type Checkpoint = ReadonlyMap<string, string>;

/** Starts the text of a stored pack, which continues with one character for each byte. */
const PACK_MARK = '#';

export function encoded(value: unknown): string {
  return isStoredPack(value) ? PACK_MARK + Buffer.from(value).toString('latin1') : JSON.stringify(value);
}

function decoded(text: string): unknown {
  return text.startsWith(PACK_MARK) ? Buffer.from(text.slice(1), 'latin1') : JSON.parse(text);
}

/** Converts stored packs to pages of rows, as feature level 12 writes them. All values are then plain data. */
export function asRows(records: Iterable<StateRecord>): StateRecord[] {
  return Array.from(records, ({ key, value }) => ({
    key,
    value: isStoredPack(value) ? writePage(JOB_ROWS, rowsOfPack(readStoredPack(value))) : value,
  }));
}

/** Returns the letters that stand for a record's kind. */
function kindOf(key: string): string {
  return key.replace(/\/.*/, '');
}

function textOfChanges(changes: readonly StateChange[]): string {
  return changes.map(({ key, value }) => `${key} ${encoded(value)}`).join('\n');
}

/** Serializes the jobs of a page in the same way, whichever of them are packed. */
function textOfJobs(value: unknown): string {
  const rows = isStoredPack(value) ? rowsOfPack(readStoredPack(value)) : readPage(JOB_ROWS, value);
  return textOf(rows?.toSorted((left, right) => compareText(left.jobId, right.jobId)));
}

export function checkpointOf(records: Iterable<StateRecord>): Map<string, string> {
  return new Map(Array.from(records, ({ key, value }) => [key, encoded(value)]));
}

export function recordsOf(checkpoint: Checkpoint): StateRecord[] {
  return [...checkpoint]
    .sort(([left], [right]) => compareText(left, right))
    .map(([key, text]) => ({ key, value: decoded(text) }));
}

/** A replica's state machine, together with a checkpoint that is built up from the machine's incremental changes. */
export class CheckpointedReplica {
  readonly checkpoint: Map<string, string>;
  checkpointSlot: number;
  checkpointHash: string;
  /**
   * Counts how often each kind of checkpoint change occurred, so that a randomized test can check that it exercised all
   * kinds.
   */
  readonly seen = new Map<string, number>();
  private lastTaken: readonly StateChange[] = [];
  private lastTakenText = '';

  constructor(
    readonly machine: CheckedJobsStateMachine,
    checkpoint: Checkpoint = new Map(),
  ) {
    this.checkpoint = new Map(checkpoint);
    this.checkpointSlot = machine.appliedSlot;
    this.checkpointHash = machine.stateHash();
  }

  /** Applies the machine's changes to the checkpoint, and checks that the checkpoint then matches the state. */
  flush(): void {
    const { machine } = this;
    // Check that the checkpoint changes returned by the previous flush are still the same. Commands applied since then
    // must not have modified them.
    expect(textOfChanges(this.lastTaken)).toBe(this.lastTakenText);
    const atMost = machine.changedCount;
    const changes = machine.takeChanges();
    expect(changes.length).toBeLessThanOrEqual(atMost);
    expect(machine.changedCount).toBe(0);
    expect(machine.takeChanges().length).toBe(0);
    expect(new Set(changes.map(({ key }) => key)).size).toBe(changes.length);
    this.lastTaken = changes;
    this.lastTakenText = textOfChanges(changes);
    for (const { key, value } of changes) {
      if (value !== undefined) this.checkpoint.set(key, encoded(value));
      else if (this.checkpoint.delete(key)) this.count(`gone ${kindOf(key)}`);
      else throw new Error(`${key} is reported as deleted, but never existed`);
    }
    this.checkpointSlot = machine.appliedSlot;
    this.checkpointHash = machine.stateHash();
    this.expectCheckpointOfState();
  }

  /** Restores a replica from the checkpoint, as a restart would before it replays the log. */
  restored(options: Partial<JobsOptions>, order: (records: StateRecord[]) => StateRecord[]): CheckpointedReplica {
    const records = order(recordsOf(this.checkpoint));
    // A backup's check must accept every checkpoint that can be restored.
    const check = new StateCheck(this.checkpointSlot);
    for (const record of records) check.add(record);
    check.finish(this.checkpointHash);
    const machine = restoreJobsStateMachine(options, this.checkpointSlot, records, this.checkpointHash);
    machine.checkInvariants();
    expect(machine.changedCount).toBe(0);
    const restored = new CheckpointedReplica(machine, this.checkpoint);
    restored.expectCheckpointOfState();
    return restored;
  }

  private expectCheckpointOfState(): void {
    const records = [...this.machine.records()];
    // Compare as one string, because thousands of separate expectations would dominate the run time.
    const text = records.map((record) => `${record.key} ${this.inStoredForm(record)}`).join('\n');
    const keys = [...this.checkpoint.keys()].sort(compareText);
    expect(text).toBe(keys.map((key) => `${key} ${this.checkpoint.get(key) as string}`).join('\n'));
    for (const { key } of records) this.count(`kept ${kindOf(key)}`);
  }

  /** Encodes a record. A page whose jobs were only packed or loaded since it was written is given as it is stored. */
  private inStoredForm({ key, value }: StateRecord): string {
    const text = encoded(value);
    const stored = this.checkpoint.get(key) ?? text;
    if (stored === text || !(isStoredPack(value) || stored.startsWith(PACK_MARK))) return text;
    return textOfJobs(value) === textOfJobs(decoded(stored)) ? stored : text;
  }

  private count(what: string): void {
    this.seen.set(what, (this.seen.get(what) ?? 0) + 1);
  }
}

/**
 * Serializes everything that queries can see of a state machine, for comparing replicas. An `undefined` field is
 * distinguished from a missing one.
 */
export function viewOf(machine: CheckedJobsStateMachine): string {
  const classes = Array.from(machine.readyClasses(), ({ classKey, queue, task, workerLabels, jobs }) => ({
    classKey,
    queue,
    task,
    workerLabels,
    jobs: typeof jobs,
  })).sort((left, right) => compareText(left.classKey, right.classKey));
  const ready = Array.from(machine.readyClasses(), (it) => [it.classKey, [...it.jobs()]] as const);
  return textOf({
    appliedSlot: machine.appliedSlot,
    timeMs: machine.timeMs,
    featureLevel: machine.featureLevel,
    stateHash: machine.stateHash(),
    jobs: machine.listJobs({ states: [], queue: '' }, undefined, 1_000_000),
    counts: machine.counts(),
    workers: machine.workers(),
    active: machine.workers().map(({ workerId }) => machine.activeAttempts(workerId)),
    nodes: machine.nodes(),
    schedules: machine.listSchedules('', 1_000).map((it) => [it, machine.scheduleJobs(it.scheduleId)]),
    classes,
    ready: ready.sort(([left], [right]) => compareText(left, right)),
    readyCount: machine.readyCount(),
  });
}

/** Serializes what queries return, including what is derived from the jobs and not part of the state hash. */
export function derivedViewOf(machine: CheckedJobsStateMachine): string {
  const turns = Array.from(machine.readyClasses(), (readyClass) => [
    readyClass.classKey,
    machine.sharing.usage(readyClass.queue).lastServed,
    Array.from(machine.sharing.lanes(readyClass), (lane) => [lane.turn, [...lane.jobs()]]),
  ]);
  return viewOf(machine) + textOf([turns, machine.queues(), machine.backlog(), machine.nextDueMs]);
}

/** Applies the entry to every replica, and expects identical results. */
export function applyToAll(
  replicas: readonly CheckpointedReplica[],
  commands: readonly CommandEnvelope[],
): AppliedEntry | undefined {
  const [first, ...others] = replicas.map(({ machine }) => machine.apply(machine.appliedSlot + 1, commands));
  // Serializing is slow, so do it only when there is a difference to show.
  for (const other of others) if (!isDeepStrictEqual(other, first)) expect(textOf(other)).toBe(textOf(first));
  return first;
}

/** Serializes a value so that equal values give the same text, whatever the order of their fields. */
export function textOf(value: unknown): string {
  return JSON.stringify(value, (_, field: unknown) => {
    if (field === undefined) return '(undefined)';
    if (typeof field !== 'object' || field === null || Array.isArray(field)) return field;
    return Object.fromEntries(Object.entries(field).sort(([left], [right]) => compareText(left, right)));
  });
}
