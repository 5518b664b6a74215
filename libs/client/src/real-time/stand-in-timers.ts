/// <reference lib="es2024.sharedmemory" />
import { scheduler } from 'node:timers/promises';
import { MessageChannel, type MessagePort } from 'node:worker_threads';
import type { Timer, TimerFunctions } from './timer-functions.js';

/** Replacements for Node's timer functions, built from what fake timers leave alone. */
export const standInTimers: TimerFunctions = {
  setTimeout: (callback, delayMs, ...args) => new StandInTimer(() => callback(...args), delayMs, false),
  setInterval: (callback, delayMs, ...args) => new StandInTimer(() => callback(...args), delayMs, true),
  clearTimeout(timer) {
    if (timer instanceof StandInTimer) timer.cancel();
  },
  setImmediate: (callback, ...args) => void scheduler.yield().then(() => callback(...args)),
  nextTick: (callback, ...args) => void Promise.resolve().then(() => callback(...args)),
};

/** The timers that keep the process alive. `Atomics.waitAsync` doesn't, so a message port does that for all of them. */
const referenced = new Set<Timer>();
let port: MessagePort | undefined;

/** A timer that waits for a cell of shared memory, which nothing ever changes, until the wait times out. */
class StandInTimer implements Timer {
  private readonly cell = new Int32Array(new SharedArrayBuffer(Int32Array.BYTES_PER_ELEMENT));
  private isActive = true;

  constructor(callback: () => void, delayMs: number | undefined, repeats: boolean) {
    this.ref();
    void this.run(callback, Math.max(1, delayMs || 0), repeats);
  }

  ref(): this {
    if (!this.isActive) return this;
    referenced.add(this);
    port ??= new MessageChannel().port1;
    port.ref();
    return this;
  }

  unref(): this {
    referenced.delete(this);
    if (referenced.size === 0) port?.unref();
    return this;
  }

  hasRef(): boolean {
    return referenced.has(this);
  }

  cancel(): void {
    this.isActive = false;
    this.unref();
    Atomics.notify(this.cell, 0);
  }

  private async run(callback: () => void, delayMs: number, repeats: boolean): Promise<void> {
    while (this.isActive) {
      await Atomics.waitAsync(this.cell, 0, 0, delayMs).value;
      if (!this.isActive) return;
      if (!repeats) this.cancel();
      callback();
    }
  }
}
