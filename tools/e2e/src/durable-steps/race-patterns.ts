// Handlers that race durable work. `programs/racing-worker.ts` runs them, and `races.spec.ts` has their tests.
import { appendFileSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { defineHandler, JobCancelled } from '@synod/client';
import type { DurableMethods, HandlerContext, Message, NamedHandler, StartedCall } from '@synod/client';

export const WINDOW_SIZE = 4;
export const WINDOW_CHILDREN = 60;
/** The window's children from this one on wait for the faults, so that those strike before the window is done. */
const FIRST_HELD_CHILD = 50;
const DEADLINE_MS = 8_000;
/** Longer than the delay after which a worker sends a published value. */
const SLOW_START_MS = 150;
const GATE_POLL_MS = 20;

/** One run of a step's function or of a called job. `work` is unique among all patterns. */
export interface WorkLine {
  readonly work: string;
  readonly jobId: string;
  readonly attempt: number;
}

interface Task {
  readonly work: string;
  /** The name of a file that the task waits for. */
  readonly gate?: string | undefined;
  /** The length of the result, which is otherwise the name of the work. */
  readonly resultLength?: number;
}

export interface Cart {
  readonly items: readonly string[];
  readonly reserving?: string;
}

const task = defineHandler<Task, string>('task');
export const stoppable = defineHandler('stoppable');
export const lateOrder = defineHandler('late-order');
export const providers = defineHandler('providers');
export const slidingWindow = defineHandler('sliding-window');
export const oneDeadline = defineHandler('one-deadline');
export const cart = defineHandler('cart');
export const undoable = defineHandler('undoable', { cleanUpTimeoutMs: 600_000 });
export const publishingOnce = defineHandler('publishing-once', { mode: 'atMostOnce' });

type Context = Pick<HandlerContext, 'jobId' | 'attempt' | 'signal'>;

/** The handlers write their trace to `directory`, and look for their gates there. */
export function raceHandlers(directory: string): NamedHandler[] {
  async function perform({ jobId, attempt, signal }: Context, { work, gate }: Task): Promise<void> {
    appendFileSync(join(directory, 'trace.jsonl'), `${JSON.stringify({ work, jobId, attempt })}\n`);
    if (gate === undefined) return;
    while (!existsSync(join(directory, gate))) await pause(GATE_POLL_MS, undefined, { signal });
  }

  function tracedStep(context: Context & DurableMethods, work: string): Promise<void> {
    return context.step(work, () => perform(context, { work }));
  }

  return [
    task.handler(async (context) => {
      const { work, resultLength = 0 } = context.payload;
      await perform(context, context.payload);
      return work.padEnd(resultLength);
    }),

    stoppable.handler(async (context) => {
      const { start, select, cancelCall } = context;
      await tracedStep(context, 'prepare');
      const sync = await start('sync', task.job({ work: 'sync', gate: 'never' }));
      const first = await select('next', { calls: [sync], topics: ['stop'] });
      if (first.kind !== 'message') return 'synced';
      const { state } = await cancelCall('cancel-sync', sync);
      return { state, reason: first.message.data };
    }),

    lateOrder.handler(async (context) => {
      const { start, select } = context;
      const order = await start('order', task.job({ work: 'order', gate: 'faults' }));
      let next = await select('in-time', { calls: [order], timeoutMs: 100 });
      if (next.kind === 'timeout') {
        await tracedStep(context, 'remind');
        next = await select('late', { calls: [order] });
      }
      return next.kind === 'call' && next.result();
    }),

    providers.handler(async ({ start, select, cancelCall }) => {
      const gates = { north: 'never', south: 'faults', west: 'never' };
      // The winner's result is so large that it goes through the value store.
      const calls = await Promise.all(
        Object.entries(gates).map(([work, gate]) => start(work, task.job({ work, gate, resultLength: 300_000 }))),
      );
      const first = await select('first', { calls });
      if (first.kind !== 'call') return undefined;
      const losers: string[] = [];
      for (const call of calls.filter((other) => other !== first.call)) {
        losers.push((await cancelCall(`cancel-${call.name}`, call)).state);
      }
      return { winner: first.result().trim(), length: first.result().length, losers };
    }),

    slidingWindow.handler(async ({ start, select }) => {
      const running = new Set<StartedCall<string>>();
      const results: string[] = [];
      for (let next = 0; results.length < WINDOW_CHILDREN;) {
        for (; running.size < WINDOW_SIZE && next < WINDOW_CHILDREN; next += 1) {
          const work = `child-${next}`;
          running.add(await start(work, task.job({ work, gate: next < FIRST_HELD_CHILD ? undefined : 'faults' })));
        }
        const first = await select(`done-${results.length}`, { calls: [...running] });
        if (first.kind !== 'call') break;
        running.delete(first.call);
        results.push(first.result());
      }
      return results;
    }),

    oneDeadline.handler(async ({ start, select, cancelCall, step, waitForSignal }) => {
      const gates = { stuck: 'never', quick: undefined, slow: 'never' };
      const open = new Set(
        await Promise.all(Object.entries(gates).map(([work, gate]) => start(work, task.job({ work, gate })))),
      );
      // The test gives this signal when the quick call is done, so that the outcome doesn't depend on the machine.
      await waitForSignal('begin');
      const deadlineMs = await step('deadline', () => Date.now() + DEADLINE_MS);
      const outcomes: Record<string, string> = {};
      while (open.size > 0) {
        const next = await select(`open-${open.size}`, { calls: [...open], timeoutMs: deadlineMs - Date.now() });
        if (next.kind !== 'call') break;
        open.delete(next.call);
        outcomes[next.call.name] = next.result();
      }
      for (const call of open) outcomes[call.name] = (await cancelCall(`cancel-${call.name}`, call)).state;
      return { deadlineMs, outcomes };
    }),

    cart.handler(async (context) => {
      const { publish, select, step } = context;
      const items: string[] = [];
      publish({ items });
      // Each replay holds the empty cart for long enough to send it.
      await pause(SLOW_START_MS);
      for (;;) {
        const next = await select<Message<Task>>(`next-${items.length}`, { topics: ['add'], signals: ['checkout'] });
        if (next.kind !== 'message') return items;
        const { data } = next.message;
        await step(data.work, () => {
          publish({ items, reserving: data.work });
          return perform(context, data);
        });
        items.push(data.work);
        publish({ items });
      }
    }),

    undoable.handler(async (context) => {
      const { start, select, cancelCall, patched, publish } = context;
      const booking = await start('booking', task.job({ work: 'booking' }));
      try {
        await select('confirmation', { signals: ['confirm'] });
      } catch (error) {
        const isRefundable = error instanceof JobCancelled && (await patched('refunds'));
        const { state } = await cancelCall('cancel-booking', booking);
        if (isRefundable && state === 'succeeded') await tracedStep(context, 'refund');
        publish({ booking: state });
        throw error;
      }
    }),

    publishingOnce.handler(({ publish }) => publish('done')),
  ];
}
