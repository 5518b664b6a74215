import { nextTurn } from './next-turn.js';
import type { RunState } from './run-state.js';
import type { StartGate } from './start-gate.js';

/** A back-off up to this long is spent on the worker, because a suspension costs another attempt and a replay. */
const MAX_IN_PLACE_MS = 1_000;

/** Waits until a step's next try is due. Suspends the attempt as soon as it has nothing to do but long back-offs. */
export async function backOff(run: RunState, gate: StartGate, name: string, delayMs: number): Promise<void> {
  const { host, backOffs } = run;
  const dueAtMs = host.monotonicMs() + delayMs;
  backOffs.set(name, dueAtMs);
  try {
    for (;;) {
      // The handler's other branches get a turn to start their steps.
      await nextTurn();
      if (!gate.isOpen()) {
        await gate.prepare();
        continue;
      }
      const leftMs = dueAtMs - host.monotonicMs();
      const isIdle = run.steps.size === 0 && run.deferredSteps === 0;
      if (isIdle && leftMs > MAX_IN_PLACE_MS && dueAtMs === Math.min(...backOffs.values())) {
        run.halt({ kind: 'suspended', waitName: name });
      }
      if (leftMs <= 0 || host.skipsDelays) return;
      const cancelTimer = host.timers.after(Math.ceil(leftMs), () => run.wake());
      await run.nextWake();
      cancelTimer();
    }
  } finally {
    backOffs.delete(name);
  }
}
