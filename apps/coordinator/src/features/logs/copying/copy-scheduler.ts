import { FairPool } from '@synod/base';
import { keyOf } from '../archive/manifest.js';
import type { LogId } from '../archive/manifest.js';

/** A log to copy. */
export interface CopyTask extends LogId {
  readonly queue: string;
  /** The id of the worker or the member that has the log. */
  readonly source: string;
}

export interface CopyLimits {
  /** The most tasks. Beyond it, the queue with the most tasks loses its oldest. */
  readonly maxTasks: number;
  readonly maxActive: number;
  /** Lower than `maxActive`, so that one queue never makes another one wait. */
  readonly maxActivePerQueue: number;
  /** If true, a queue's sources take turns with their preferred or else newest tasks. By default, its oldest task runs. */
  readonly newestFirst?: boolean;
}

/** `again` repeats a task after the next tick. `failed` repeats it a few times, after ever longer pauses. */
export type TaskOutcome = 'done' | 'again' | 'failed';

export interface CopySchedulerModules<Task> {
  readonly isReachable: (source: string) => boolean;
  /** Never rejects. `signal` aborts when the task is removed, or its source is no longer reachable. */
  readonly run: (task: Task, signal: AbortSignal) => Promise<TaskOutcome>;
  /** Called when a task is given up, because there are too many or it has failed too often. */
  readonly onGivenUp: (task: Task) => void;
}

interface Entry<Task> {
  readonly task: Task;
  readonly order: number;
  isPreferred?: true;
  failures: number;
  /** The tick from which the task may run. */
  dueTick: number;
}

const MAX_FAILURES = 8;

/**
 * Decides which logs are copied next. The queues take turns, so a queue with a long line delays no other. A task is
 * parked while its source is unreachable, and between its tries.
 */
export class CopyScheduler<Task extends CopyTask> {
  private readonly entries = new Map<string, Entry<Task>>();
  private readonly pool = new FairPool<Entry<Task>>({
    userOf: ({ task }) => task.queue,
    orderOf: ({ order }) => order,
  });
  private readonly bySource = new Map<string, Set<Entry<Task>>>();
  private readonly parked = new Map<string, Set<Entry<Task>>>();
  /** The tasks that wait for their turn, by queue. The first queue is the next one. */
  private readonly lines = new Map<string, Set<Entry<Task>>>();
  private readonly active = new Map<Entry<Task>, AbortController>();
  private readonly activeByQueue = new Map<string, Set<Entry<Task>>>();
  private readonly waiters = new Map<string, Set<() => void>>();
  private added = 0;
  private ticks = 0;

  constructor(
    private readonly limits: CopyLimits,
    private readonly modules: CopySchedulerModules<Task>,
  ) {}

  get count(): number {
    return this.entries.size;
  }

  /** True if a task could run, but has to wait for its turn. */
  get hasLine(): boolean {
    return this.lines.size > 0;
  }

  countOf(source: string): number {
    return this.bySource.get(source)?.size ?? 0;
  }

  get(id: LogId): Task | undefined {
    return this.entries.get(keyOf(id))?.task;
  }

  some(matches: (task: Task) => boolean): boolean {
    for (const { task } of this.entries.values()) if (matches(task)) return true;
    return false;
  }

  /** Adds a task. It replaces an earlier task for the same log, which isn't aborted if it is running. */
  add(task: Task): void {
    this.forget(task);
    this.added += 1;
    const entry = { task, order: this.added, failures: 0, dueTick: 0 };
    this.entries.set(keyOf(task), entry);
    this.pool.add(entry);
    addTo(this.bySource, task.source, entry);
    if (this.modules.isReachable(task.source)) addTo(this.lines, task.queue, entry);
    else addTo(this.parked, task.source, entry);
    const surplus = this.pool.nextToEvict({ maxCount: this.limits.maxTasks });
    if (surplus !== undefined) this.giveUp(surplus);
    this.startNext();
  }

  /** With `newestFirst`, lets a log's task run before those of its queue and source that are not preferred. */
  prefer(id: LogId): void {
    const entry = this.entries.get(keyOf(id));
    if (entry !== undefined) entry.isPreferred = true;
  }

  /** Removes a log's task, and aborts it if it is running. */
  remove(id: LogId): void {
    const entry = this.entries.get(keyOf(id));
    if (entry !== undefined) this.active.get(entry)?.abort();
    this.forget(id);
  }

  /** Removes a log's task, but lets it end if it is running. */
  forget(id: LogId): void {
    const entry = this.entries.get(keyOf(id));
    if (entry === undefined) return;
    const { queue, source } = entry.task;
    this.entries.delete(keyOf(id));
    this.pool.remove(entry);
    removeFrom(this.lines, queue, entry);
    removeFrom(this.parked, source, entry);
    removeFrom(this.bySource, source, entry);
    if (!this.bySource.has(source)) for (const waiter of this.waiters.get(source) ?? []) waiter();
  }

  /** Removes the tasks whose sources are unreachable, and returns their number. */
  removeUnreachable(): number {
    const before = this.count;
    for (const [source, entries] of this.bySource) {
      if (!this.modules.isReachable(source)) for (const { task } of entries) this.remove(task);
    }
    return before - this.count;
  }

  /** Removes all tasks, and aborts those that are running. */
  clear(): void {
    for (const { task } of this.entries.values()) this.forget(task);
    for (const abort of this.active.values()) abort.abort();
  }

  /** Resolves when a source has no tasks left, or when `signal` aborts. */
  untilDone(source: string, signal: AbortSignal): Promise<void> {
    if (!this.bySource.has(source)) return Promise.resolve();
    return new Promise((resolve) => {
      const done = (): void => {
        removeFrom(this.waiters, source, done);
        signal.removeEventListener('abort', done);
        resolve();
      };
      addTo(this.waiters, source, done);
      signal.addEventListener('abort', done);
    });
  }

  /** Call it once a second. */
  tick(): void {
    this.ticks += 1;
    const { isReachable } = this.modules;
    for (const [{ task }, abort] of this.active) if (!isReachable(task.source)) abort.abort();
    for (const [source, entries] of this.parked) {
      if (!isReachable(source)) continue;
      for (const entry of entries) {
        if (entry.dueTick > this.ticks) continue;
        removeFrom(this.parked, source, entry);
        addTo(this.lines, entry.task.queue, entry);
      }
    }
    this.startNext();
  }

  private startNext(): void {
    const { maxActive, maxActivePerQueue, newestFirst = false } = this.limits;
    // A queue that has had its turn moves to the end of the map, where this loop meets it again.
    for (const [queue, line] of this.lines) {
      if (this.active.size >= maxActive) return;
      if ((this.activeByQueue.get(queue)?.size ?? 0) >= maxActivePerQueue) continue;
      const [entry] = newestFirst ? [this.pickFrom([...line])] : line;
      if (entry === undefined) continue;
      line.delete(entry);
      this.lines.delete(queue);
      if (line.size > 0) this.lines.set(queue, line);
      if (this.modules.isReachable(entry.task.source)) this.start(entry);
      else addTo(this.parked, entry.task.source, entry);
    }
  }

  /** Sources take turns, because a worker that is stopping leaves if nothing is copied from it for a few seconds. */
  private pickFrom(line: readonly Entry<Task>[]): Entry<Task> | undefined {
    const waiting = new Set(line.map(({ task }) => task.source));
    const source = [...this.bySource.keys()].find((candidate) => waiting.has(candidate));
    const entries = source && this.bySource.get(source);
    if (!entries) return undefined;
    // The source moves to the end of the map.
    this.bySource.delete(source);
    this.bySource.set(source, entries);
    const own = line.filter(({ task }) => task.source === source);
    return own.find(({ isPreferred }) => isPreferred) ?? own.at(-1);
  }

  private start(entry: Entry<Task>): void {
    const { task } = entry;
    const abort = new AbortController();
    this.active.set(entry, abort);
    addTo(this.activeByQueue, task.queue, entry);
    void this.modules.run(task, abort.signal).then((outcome) => {
      this.active.delete(entry);
      removeFrom(this.activeByQueue, task.queue, entry);
      if (this.entries.get(keyOf(task)) === entry) this.ended(entry, abort.signal.aborted ? 'again' : outcome);
      this.startNext();
    });
  }

  private ended(entry: Entry<Task>, outcome: TaskOutcome): void {
    if (outcome === 'done') return this.forget(entry.task);
    entry.failures = outcome === 'failed' ? entry.failures + 1 : 0;
    if (entry.failures >= MAX_FAILURES) return this.giveUp(entry);
    entry.dueTick = this.ticks + 2 ** Math.max(0, entry.failures - 1);
    addTo(this.parked, entry.task.source, entry);
  }

  private giveUp({ task }: Entry<Task>): void {
    this.forget(task);
    this.modules.onGivenUp(task);
  }
}

function addTo<Item>(groups: Map<string, Set<Item>>, name: string, item: Item): void {
  groups.set(name, (groups.get(name) ?? new Set<Item>()).add(item));
}

function removeFrom<Item>(groups: Map<string, Set<Item>>, name: string, item: Item): void {
  const group = groups.get(name);
  group?.delete(item);
  if (group?.size === 0) groups.delete(name);
}
