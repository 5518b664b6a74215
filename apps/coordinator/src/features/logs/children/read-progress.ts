import { cursorFromId, cursorToId } from '../log-follower.js';
import type { LogCursor, LogStreamName } from '../log-follower.js';
import { IndexRanges } from './index-ranges.js';
import type { Child, ChildPath } from './walk-children.js';

/**
 * The most partly read child jobs whose positions are kept. The limit keeps the cursor small enough for an HTTP header.
 * A reader that resumes gets the output of further unfinished children again.
 */
const MAX_POSITIONS = 256;

/** One entry of a cursor: a path, followed by either the end of a finished range or a position in a child's output. */
const ENTRY = /^(\d{1,7})(?:\.(\d{1,7}))?(?:-(\d{1,7})|~([\d-]+))$/;

/**
 * Tracks how much of the output of a workflow or an array has been read. Its text form is the cursor of the API. For
 * example, `0-2_2.0-40_2.41~1-120-0` says that two steps and 40 tasks of the third step were read to their end, and
 * that 120 bytes of stdout were read from the first attempt of task 41.
 */
export class ReadProgress {
  /** The children that were read to their end. The key is the rank of their step, or undefined for the top level. */
  private readonly done = new Map<number | undefined, IndexRanges>();
  private readonly positions = new Map<string, LogCursor>();

  /** Parses a cursor. The empty cursor means that nothing was read. Returns undefined if the cursor is invalid. */
  static parse(cursor: string): ReadProgress | undefined {
    const progress = new ReadProgress();
    for (const entry of cursor === '' ? [] : cursor.split('_')) {
      const [, rank, task, to, id] = ENTRY.exec(entry) ?? [];
      const path = { rank: Number(rank), task: task === undefined ? undefined : Number(task) };
      const from = path.task ?? path.rank;
      const position = id === undefined ? undefined : cursorFromId(id);
      if (position !== undefined) progress.positions.set(keyOf(path), position);
      else if (Number(to) > from) progress.doneAround(path).add({ from, to: Number(to) });
      else return undefined;
    }
    return progress;
  }

  /** Returns the first rank at or after `position` with unread output, or the first such task of the step `rank`. */
  firstUnread(position: number, rank: number | undefined): number {
    if (rank !== undefined && this.firstUnread(rank, undefined) > rank) return Infinity;
    return this.done.get(rank)?.firstMissing(position) ?? position;
  }

  isDone({ rank, task }: ChildPath): boolean {
    return task === undefined ? this.firstUnread(rank, undefined) > rank : this.firstUnread(task, rank) > task;
  }

  positionOf(child: ChildPath): LogCursor | undefined {
    return this.positions.get(keyOf(child));
  }

  /** Records that one stream of a child job was read up to the byte offset `end`. */
  advance(child: ChildPath, attempt: number, stream: LogStreamName, end: number): void {
    const before = this.positionOf(child);
    if (before === undefined && this.positions.size >= MAX_POSITIONS) return;
    const position = before?.attempt === attempt ? before : { attempt, stdout: 0, stderr: 0 };
    this.positions.set(keyOf(child), { ...position, [stream]: end });
  }

  /** Records that a finished child job was read to its end. */
  finish(child: Omit<Child, 'job' | 'name'>): void {
    const { rank, task, tasks } = child;
    const from = task ?? rank;
    const done = this.doneAround(child);
    this.positions.delete(keyOf(child));
    done.add({ from, to: from + 1 });
    if (tasks === undefined || done.firstMissing(0) < tasks) return;
    this.done.delete(rank);
    this.finish({ rank });
  }

  toString(): string {
    const ranges = [...this.done].flatMap(([rank, { ranges }]) =>
      ranges.map(({ from, to }) => `${keyOf(rank === undefined ? { rank: from } : { rank, task: from })}-${to}`),
    );
    const positions = [...this.positions].map(([key, position]) => `${key}~${cursorToId(position)}`);
    return [...ranges, ...positions].join('_');
  }

  private doneAround({ rank, task }: ChildPath): IndexRanges {
    const key = task === undefined ? undefined : rank;
    const ranges = this.done.get(key) ?? new IndexRanges();
    this.done.set(key, ranges);
    return ranges;
  }
}

function keyOf({ rank, task }: ChildPath): string {
  return task === undefined ? String(rank) : `${rank}.${task}`;
}
