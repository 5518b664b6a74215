import type { Clock, Logger } from '@synod/base';

/** What `synod cluster status` shows about a component that has failed. */
export interface Degradation {
  readonly component: string;
  /** When the first of the current failures happened, in Unix milliseconds. */
  readonly sinceMs: number;
  readonly failures: number;
  /** The error's message. The coordinator's log has its stack. */
  readonly reason: string;
  /** True if the component can't recover before the coordinator is restarted. */
  readonly needsRestart: boolean;
}

export interface ComponentModules {
  readonly clock: Clock;
  readonly logger: Logger;
}

/**
 * How long a component must run without a failure to count as healthy again. Work that has failed is retried at least
 * once a minute, so a lasting fault keeps its component degraded without a break.
 */
export const RECOVERY_MS = 120_000;
/** The shortest time between two log lines about one component. */
const LOG_INTERVAL_MS = 60_000;
const MAX_REASON_CHARACTERS = 300;

/**
 * A part of the coordinator that may fail without stopping the replica, such as the history or the metrics (ADR 0039).
 * It catches the errors of that part's code, and remembers them for the status.
 */
export class Component {
  private latest: Degradation | undefined;
  private failedAtMs = -Infinity;
  /** The work that all current failures belong to, if they have one in common. */
  private failedWork: string | undefined;
  private loggedAtMs = -Infinity;

  constructor(
    readonly name: string,
    private readonly modules: ComponentModules,
  ) {}

  /** Undefined while the component is healthy. */
  get degradation(): Degradation | undefined {
    if (this.latest === undefined || this.latest.needsRestart) return this.latest;
    return this.modules.clock.monotonicMs() - this.failedAtMs < RECOVERY_MS ? this.latest : undefined;
  }

  /** Reports a failure of work that will be tried again. `what` says which work failed, such as "schedule backup". */
  fail(error: unknown, what?: string): void {
    this.record(error, what, false);
  }

  /** Reports a failure of work that is not tried again before the coordinator restarts. */
  failUntilRestart(error: unknown, what?: string): void {
    this.record(error, what, true);
  }

  /** Reports that the work `what` has succeeded. If nothing else has failed, the component is healthy at once. */
  succeed(what: string): void {
    if (this.failedWork === what && this.latest?.needsRestart === false) this.latest = undefined;
  }

  /** Calls `work` with `args`, and reports a throw or a rejection as a failure. Returns false if `work` has thrown. */
  run<Args extends readonly unknown[]>(work: (...args: Args) => unknown, ...args: Args): boolean {
    try {
      const result = work(...args);
      if (result instanceof Promise) result.catch((error: unknown) => this.fail(error));
      return true;
    } catch (error) {
      this.fail(error);
      return false;
    }
  }

  /** Wraps a callback, so that each call goes through {@link run}. */
  guard<Args extends readonly unknown[]>(callback: (...args: Args) => unknown): (...args: Args) => void {
    return (...args) => void this.run(callback, ...args);
  }

  private record(error: unknown, what: string | undefined, needsRestart: boolean): void {
    const { clock, logger } = this.modules;
    const reason = reasonOf(error, what);
    const earlier = this.degradation;
    this.failedWork = earlier === undefined || this.failedWork === what ? what : undefined;
    const neededRestart = earlier?.needsRestart === true;
    const failures = (earlier?.failures ?? 0) + 1;
    this.failedAtMs = clock.monotonicMs();
    this.latest = {
      component: this.name,
      sinceMs: earlier?.sinceMs ?? clock.wallMs(),
      failures,
      // Keep the reason why a restart is needed. Later failures are usually its consequences.
      reason: neededRestart ? earlier.reason : reason,
      needsRestart: needsRestart || neededRestart,
    };
    const isNews = needsRestart && !neededRestart;
    if (!isNews && this.failedAtMs - this.loggedAtMs < LOG_INTERVAL_MS) return;
    this.loggedAtMs = this.failedAtMs;
    logger.error(
      { error, component: this.name, reason, failures },
      'a component has failed and is degraded: the coordinator continues',
    );
  }
}

/** Describes an error in one short line. */
export function reasonOf(error: unknown, what?: string): string {
  const message = error instanceof Error ? error.message : typeof error === 'string' ? error : 'unknown error';
  const reason = what === undefined ? message : `${what}: ${message}`;
  return reason.slice(0, MAX_REASON_CHARACTERS).replace(/\s+/g, ' ');
}
