import type { Timers } from '@synod/base';
import type { Component } from '../components/component.js';
import { RETRY_AFTER_FAILURE_MS } from './leader-loop.js';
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
  /** If true, the task also runs while the state is below `MIN_SERVING_LEVEL`. Only the task that raises the level does. */
  readonly runsBelowServingLevel?: boolean;
  /**
   * Called when this node has become leader, before the task's loops start. By then the state includes everything that
   * earlier leaders decided.
   */
  onLeadershipGained?(): void;
  /** Called after the loops have stopped, also on shutdown. */
  onLeadershipLost?(): void;
}

/** Starts a task and its loops. Does nothing if the loops are already running. `failed` receives their errors. */
export function startLeaderTask(task: LeaderTask, failed?: (error: unknown) => void): void {
  const { loops = [] } = task;
  if (loops.some((loop) => loop.leading)) return;
  task.onLeadershipGained?.();
  for (const loop of loops) loop.lead(failed);
}

export function stopLeaderTask(task: LeaderTask): void {
  for (const loop of task.loops ?? []) loop.yield();
  task.onLeadershipLost?.();
}

/** Keeps the leader tasks running exactly while this coordinator leads. A task that fails to start is tried again. */
export class LeaderTasks {
  private readonly tasks: { readonly task: LeaderTask; readonly component: Component }[] = [];
  private readonly running = new Set<LeaderTask>();
  /** The tasks that have failed to start, and wait for their next try. */
  private readonly resting = new Set<LeaderTask>();
  private stopped = false;

  constructor(
    private readonly replica: { isServing(): boolean; isHeld(): boolean; hasServingLevel(): boolean },
    private readonly timers: Timers,
  ) {}

  /** Adds tasks whose errors degrade `component`. */
  add(tasks: readonly LeaderTask[], component: Component): void {
    for (const task of tasks) this.tasks.push({ task, component });
  }

  /** Starts and stops tasks as needed, in the order in which they were added. Cheap when nothing has changed. */
  update(): void {
    const isServing = !this.stopped && this.replica.isServing();
    const isHeld = this.replica.isHeld();
    const hasServingLevel = this.replica.hasServingLevel();
    for (const { task, component } of this.tasks) {
      const shouldRun =
        isServing &&
        (!isHeld || task.runsWhileHeld === true) &&
        (hasServingLevel || task.runsBelowServingLevel === true);
      if (shouldRun === this.running.has(task) || this.resting.has(task)) continue;
      if (shouldRun) {
        this.start(task, component);
      } else {
        this.running.delete(task);
        component.run(() => stopLeaderTask(task));
      }
    }
  }

  /** Stops all tasks permanently. */
  stop(): void {
    this.stopped = true;
    this.update();
  }

  private start(task: LeaderTask, component: Component): void {
    this.running.add(task);
    if (component.run(() => startLeaderTask(task, (error) => component.fail(error)))) return;
    this.running.delete(task);
    component.run(() => stopLeaderTask(task));
    this.resting.add(task);
    this.timers.after(RETRY_AFTER_FAILURE_MS, () => {
      this.resting.delete(task);
      this.update();
    });
  }
}
