import type { LeaderLoop } from './leader-loop.js';

/** Work that only the leader does. The kernel starts and stops it: a task never watches the leadership itself. */
export interface LeaderTask {
  /** These loops run while the task does. */
  readonly loops?: readonly LeaderLoop[];
  /** A cluster restored from a backup is held until an operator releases it. Only tasks that set this run meanwhile. */
  readonly runsWhileHeld?: boolean;
  /** Called before the loops start. The state holds everything that earlier leaders decided. */
  onLeadershipGained?(): void;
  /** Called after the loops have stopped, also on shutdown. */
  onLeadershipLost?(): void;
}

/** Starts a task and its loops. Does nothing if the loops are already running. */
export function startLeaderTask(task: LeaderTask): void {
  const { loops = [] } = task;
  if (loops.some((loop) => loop.leading)) return;
  task.onLeadershipGained?.();
  for (const loop of loops) loop.lead();
}

export function stopLeaderTask(task: LeaderTask): void {
  for (const loop of task.loops ?? []) loop.yield();
  task.onLeadershipLost?.();
}

/** Keeps the leader tasks running exactly while this coordinator leads. */
export class LeaderTasks {
  private readonly tasks: LeaderTask[] = [];
  private readonly running = new Set<LeaderTask>();
  private stopped = false;

  constructor(private readonly replica: { isServing(): boolean; isHeld(): boolean }) {}

  add(tasks: readonly LeaderTask[]): void {
    this.tasks.push(...tasks);
  }

  /** Starts and stops tasks as needed, in the order in which they were added. Cheap when nothing has changed. */
  update(): void {
    const isServing = !this.stopped && this.replica.isServing();
    const isHeld = this.replica.isHeld();
    for (const task of this.tasks) {
      const shouldRun = isServing && (!isHeld || task.runsWhileHeld === true);
      if (shouldRun === this.running.has(task)) continue;
      if (shouldRun) {
        this.running.add(task);
        startLeaderTask(task);
      } else {
        this.running.delete(task);
        stopLeaderTask(task);
      }
    }
  }

  /** Stops all tasks permanently. */
  stop(): void {
    this.stopped = true;
    this.update();
  }
}
