import { warnOnce } from '../../../warnings.js';
import type { DurableHost } from '../../durable/host.js';
import type { RunningSteps } from '../../durable/running-steps.js';

const WARN_AFTER_MS = 30_000;
const MAX_NAMED_STEPS = 5;

/**
 * Warns once when running steps have delayed a wait for a long time. A step that awaits that wait never ends, but it
 * looks the same as a slow step, so the job doesn't fail.
 */
export class HeldUpWait {
  private sinceMs: number | undefined;
  private hasWarned = false;

  constructor(
    private readonly name: string,
    private readonly host: Pick<DurableHost, 'handlerName' | 'monotonicMs' | 'log'>,
  ) {}

  /** Call this regularly while the steps hold up the wait. */
  check(steps: RunningSteps): void {
    const { host } = this;
    const nowMs = host.monotonicMs();
    this.sinceMs ??= nowMs;
    if (this.hasWarned || nowMs - this.sinceMs < WARN_AFTER_MS) return;
    this.hasWarned = true;
    const message = `the wait "${this.name}" of the handler ${host.handlerName} has been held up for ${WARN_AFTER_MS / 1_000} s by ${describeSteps(steps.names)}. A wait begins only when no step runs, so a step must not await a wait: it would never end. A step that is only slow needs no change`;
    host.log(message);
    warnOnce('SYNOD_WAIT_HELD_UP', host.handlerName, message);
  }
}

function describeSteps(names: readonly string[]): string {
  const listed = names.slice(0, MAX_NAMED_STEPS).map((name) => `"${name}"`);
  const others = names.length > listed.length ? ` and ${names.length - listed.length} more` : '';
  return `the running ${names.length === 1 ? 'step' : 'steps'} ${listed.join(', ')}${others}`;
}
