import type { LeaderLoop } from './leader-loop.js';

/**
 * Work that only the leader does. `LeaderTasks` starts and stops each task when leadership changes, so a task doesn't
 * have to watch for that.
 */
export interface LeaderTask {
  /** The task's background loops. They are started and stopped together with the task. */
  readonly loops?: readonly LeaderLoop[];
  /**
   * If true, the task also runs while the cluster is paused after a restore from a backup. Other tasks wait until an
   * operator ends that pause.
   */
  readonly runsWhileHeld?: boolean;
  /**
   * Called when this node has become leader, before the task's loops start. By then the state includes everything that
   * earlier leaders decided.
   */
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
