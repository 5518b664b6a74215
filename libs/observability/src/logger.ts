import type { LogFields, Logger } from '@synod/base';
import { pino, stdTimeFunctions } from 'pino';
import type { DestinationStream, Logger as PinoLogger } from 'pino';
import { standardError } from './standard-streams.js';
import { loggable } from './redact.js';

export type LogLevel = 'debug' | 'info' | 'warn' | 'error' | 'silent';

export interface LoggerSettings {
  /** The program's name, such as `coordinator`. */
  readonly name: string;
  /** The lowest level that is logged. Default: `info`. */
  readonly level?: LogLevel;
  /** Fields added to every line, such as the node's id. */
  readonly fields?: LogFields;
  /** Where lines are written. Default: stderr, without ever waiting for its reader. */
  readonly destination?: DestinationStream;
}

/**
 * Creates a logger that writes JSON lines with `level` (a name), `time` (ISO 8601) and `message`. Secrets in fields are
 * redacted (see `redact.ts`).
 */
export function createLogger(settings: LoggerSettings): Logger {
  const root = pino(
    {
      base: { name: settings.name, pid: process.pid, ...loggable(settings.fields ?? {}) },
      level: settings.level ?? 'info',
      messageKey: 'message',
      timestamp: stdTimeFunctions.isoTime,
      formatters: { level: (level) => ({ level }), log: loggable },
    },
    settings.destination ?? standardError(),
  );
  return wrap(root);
}

function wrap(logger: PinoLogger): Logger {
  return {
    debug: (fields, message) => logger.debug(fields, message),
    info: (fields, message) => logger.info(fields, message),
    warn: (fields, message) => logger.warn(fields, message),
    error: (fields, message) => logger.error(fields, message),
    child: (fields) => wrap(logger.child(loggable(fields))),
  };
}

/** A logger that discards everything, for tests and for components that were given no logger. */
export const silentLogger: Logger = {
  debug: () => undefined,
  info: () => undefined,
  warn: () => undefined,
  error: () => undefined,
  child: () => silentLogger,
};
