import type { Timers } from '@synod/base';
import type { Component } from './component.js';

/** Wraps timers so that a callback's error degrades `component`. A periodic timer keeps running after an error. */
export function guardedTimers(timers: Timers, component: Component): Timers {
  return {
    after: (delayMs, callback) => timers.after(delayMs, component.guard(callback)),
    every: (intervalMs, callback) => timers.every(intervalMs, component.guard(callback)),
  };
}
