import type { Logger } from '@synod/base';
import { outliveTerminal } from './terminal.js';

export interface SignalSettings {
  /** Called once, on the first SIGTERM or SIGINT. The process then exits with 0, or with 1 on a failure or timeout. */
  stop(): Promise<void>;
  readonly deadlineMs: number;
  readonly logger: Logger;
}

/** Lets a program trigger the same graceful shutdown that SIGTERM would. */
export interface Stopper {
  /**
   * Starts the shutdown, unless it has already begun. `status` is called as the shutdown starts, and returns the exit
   * status to use if the shutdown succeeds.
   */
  stop(status: () => number): void;
}

/** The exit status when a second signal ends the process immediately. */
const IMPATIENT_STATUS = 130;

/**
 * Handles SIGTERM and SIGINT: the first stops gracefully within a deadline, the second ends the process at once. SIGHUP, which a
 * terminal sends as it closes, does nothing.
 */
export function onSignals(settings: SignalSettings): Stopper {
  const { logger, deadlineMs } = settings;
  let stopping = false;
  const begin = (status: number): void => {
    stopping = true;
    const late = setTimeout(() => {
      logger.error({ deadlineMs }, 'did not stop in time');
      process.exit(1);
    }, deadlineMs);
    settings.stop().then(
      () => {
        clearTimeout(late);
        logger.info({}, 'stopped');
        process.exit(status);
      },
      (error: unknown) => {
        logger.error({ error }, 'stop failed');
        process.exit(1);
      },
    );
  };
  const handle = (signal: NodeJS.Signals): void => {
    if (stopping) process.exit(IMPATIENT_STATUS);
    logger.info({ signal }, 'stopping');
    begin(0);
  };
  process.on('SIGTERM', handle);
  process.on('SIGINT', handle);
  outliveTerminal();
  return {
    stop(status) {
      if (!stopping) begin(status());
    },
  };
}
