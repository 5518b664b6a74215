import { TypedError } from '@synod/base';
import type { Logger } from '@synod/base';
import { killSelf } from './kill-self.js';
import { createLogger } from './logger.js';
import { standardError, standardOutput } from './standard-streams.js';
import { onSignals } from './signals.js';

/** An app that has started and is ready. */
export interface RunningApp {
  readonly id: string;
  /** The address that the app listens on, if any. */
  readonly address?: string;
  /** The address of the app's HTTP server, if any. */
  readonly httpAddress?: string;
  /** Stops the app and resolves when everything is closed. Called only once. */
  stop(): Promise<void>;
  /**
   * Called just before the process kills itself because its parent died. Stops anything that would outlive this
   * process.
   */
  abandon?(): Promise<void>;
}

/** What {@link runApp} passes to a starting app. */
export interface AppContext {
  /** Aborts if SIGTERM or SIGINT arrives before the app is ready. */
  readonly signal: AbortSignal;
  /**
   * Ends the app after a fatal error. It prints the error, stops the app gracefully, and exits with the status code for
   * that error.
   */
  fail(error: unknown): void;
  /**
   * From now on, passes uncaught exceptions and unhandled rejections to `handler`, instead of killing the process. An
   * app that calls this must itself end the process after the failures that it can't survive.
   */
  readonly onEscapedError: (handler: (error: unknown) => void) => void;
}

export interface AppSettings {
  /** The program's name, which prefixes its messages on stderr. */
  readonly name: string;
  /** Starts the app and resolves when it is ready. */
  start(context: AppContext): Promise<RunningApp>;
  /** How long a graceful stop may take before the process exits with 1. Default 10,000 ms. */
  readonly stopDeadlineMs?: number;
}

/** What a process with a Node IPC channel sends to its parent when it begins to stop. */
export const STOPPING_MESSAGE = 'stopping';

const DEFAULT_STOP_DEADLINE_MS = 10_000;
const ABANDON_DEADLINE_MS = 5_000;

/**
 * Runs an app as the process's main program. Once the app has started, prints a line on stdout that says so. SIGTERM or
 * SIGINT stops the app, and an uncaught error kills the process. A process that was started with a Node IPC channel
 * also dies when its parent does.
 *
 * Exit status: 0 after a signal or `--help`, 1 on failure, 2 on a usage error.
 */
export async function runApp(settings: AppSettings): Promise<void> {
  const { name } = settings;
  const logger = createLogger({ name });
  const onEscapedError = dieOnEscapedErrors(logger);
  logWarnings(logger);
  const starting = new AbortController();
  const fail = (error: unknown): void => stopper.stop(() => reportFailure(name, error, logger));
  const app = Promise.resolve().then(() => settings.start({ signal: starting.signal, fail, onEscapedError }));
  const stopper = onSignals({
    deadlineMs: settings.stopDeadlineMs ?? DEFAULT_STOP_DEADLINE_MS,
    logger,
    stop: async () => {
      starting.abort();
      // The parent must not direct anyone to ports that are about to close. It may be gone already.
      process.send?.(STOPPING_MESSAGE, () => undefined);
      await app.then(
        (running) => running.stop(),
        () => undefined,
      );
    },
  });
  process.once('disconnect', () => {
    logger.warn({}, 'the parent process has exited: exiting too');
    starting.abort();
    setTimeout(killSelf, ABANDON_DEADLINE_MS);
    void app.then((running) => running.abandon?.()).then(killSelf, killSelf);
  });
  try {
    const running = await app;
    if (starting.signal.aborted) return;
    const { id, address, httpAddress } = running;
    standardOutput().write(`${JSON.stringify({ ready: true, id, address, httpAddress })}\n`);
  } catch (error) {
    if (!starting.signal.aborted) process.exit(reportFailure(name, error, logger));
  }
}

/**
 * Reports the error that ends a program and returns the exit status. Help goes to stdout. Usage errors and typed errors
 * are one line on stderr. Anything else is logged with its stack.
 */
export function reportFailure(name: string, error: unknown, logger: Logger): number {
  if (error instanceof Error && 'exitStatus' in error && typeof error.exitStatus === 'number') {
    if ('output' in error && typeof error.output === 'string') standardOutput().write(error.output);
    else standardError().write(`${name}: ${error.message}\n`);
    return error.exitStatus;
  }
  if (error instanceof TypedError) standardError().write(`${name}: ${error.message.replace(/\s*\n\s*/g, ' ')}\n`);
  else logger.error({ error }, 'start failed');
  return 1;
}

/** Logs process warnings. Node's own listener prints them through `process.stderr`, which can block. */
function logWarnings(logger: Logger): void {
  // Node has no listener if it was started with --no-warnings.
  if (process.listenerCount('warning') === 0) return;
  process.removeAllListeners('warning');
  process.on('warning', (error) => logger.warn({ error }, 'process warning'));
}

/**
 * Makes the process kill itself on an uncaught error. After such an error the process's state is unknown: for example,
 * a write to disk may have failed. SIGKILL is used because it skips exit hooks, which could mark the lost data as
 * safely stored. Returns a function that sets a handler to call instead.
 */
export function dieOnEscapedErrors(logger: Logger): AppContext['onEscapedError'] {
  let handle: ((error: unknown) => void) | undefined;
  const die = (kind: string) => (error: unknown) => {
    if (handle !== undefined) return handle(error);
    logger.error({ error, kind }, 'error escaped: the process kills itself');
    killSelf();
  };
  process.on('uncaughtException', die('uncaughtException'));
  process.on('unhandledRejection', die('unhandledRejection'));
  return (handler) => {
    handle = handler;
  };
}
