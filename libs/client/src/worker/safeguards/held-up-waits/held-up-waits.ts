import type { Clock } from '@synod/base';
import type { GuardedAttempt, Safeguard } from '../../core/safeguard.js';
import { listNames } from '../../durable/entry-names.js';
import { warnAs } from '../warning.js';

const WARN_AFTER_MS = 30_000;

/**
 * Warns once when running steps have delayed a wait for a long time. A step that awaits that wait never ends, but it
 * looks the same as a slow step, so the job doesn't fail.
 */
export class HeldUpWaits implements Safeguard {
  private readonly reportedWaits = new WeakSet<object>();

  constructor(private readonly clock: Clock) {}

  sweep(attempts: ReadonlyMap<string, GuardedAttempt>): void {
    for (const attempt of attempts.values()) {
      const { durableRun, handlerName } = attempt;
      const wait = durableRun?.heldUpWait;
      if (wait === undefined || this.reportedWaits.has(wait)) continue;
      const stepNames = durableRun?.runningStepNames ?? [];
      if (stepNames.length === 0 || this.clock.monotonicMs() - wait.sinceMs < WARN_AFTER_MS) continue;
      this.reportedWaits.add(wait);
      const message = `the wait "${wait.name}" of the handler ${handlerName} has been held up for ${WARN_AFTER_MS / 1_000} s by ${describeSteps(stepNames)}. The handler gets a wait's outcome when a step ends or none runs, so a step must not await a wait: it would never end. A step that is only slow needs no change`;
      attempt.log(message);
      warnAs('held-up-waits', 'SYNOD_WAIT_HELD_UP', handlerName, message);
    }
  }
}

function describeSteps(names: readonly string[]): string {
  return `the running ${names.length === 1 ? 'step' : 'steps'} ${listNames(names)}`;
}
