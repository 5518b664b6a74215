import type { Timers } from '@synod/base';
import type { Kernel } from '../kernel.js';
import type { Replication } from '../replica/replication.js';
import { kernelLeadership } from '../leadership/kernel-leadership.js';
import type { ReplacedListener } from '../state/replicated-state.js';
import type { Component } from './component.js';
import { guardedTimers } from './guarded-timers.js';

/** The members of the kernel through which it calls a component back. */
export type GuardedCallbacks = Pick<Kernel, 'component' | 'onApplied' | 'onReplaced' | 'leadership' | 'timers'>;

/**
 * Returns listeners and timers whose errors degrade `component`, instead of reaching the replica.
 *
 * A component whose `onApplied` listener throws has missed all or part of an entry. That is the same situation as after
 * a snapshot, so its `onReplaced` listeners are called, and discard whatever they had derived from earlier entries.
 */
export function guardedCallbacks(
  component: Component,
  replication: Pick<Replication, 'state' | 'host' | 'board' | 'link' | 'levelGate'>,
  timers: Timers,
): GuardedCallbacks {
  const { state } = replication;
  const replacedListeners: ReplacedListener[] = [];
  return {
    component,
    onApplied: (listener) => {
      state.onApplied((applied, envelopes) => {
        if (component.run(listener, applied, envelopes)) return;
        for (const replaced of replacedListeners) replaced(applied.slot);
      });
    },
    onReplaced: (listener) => {
      const guarded = component.guard(listener);
      replacedListeners.push(guarded);
      state.onReplaced(guarded);
    },
    leadership: kernelLeadership(replication, timers, component),
    timers: guardedTimers(timers, component),
  };
}
