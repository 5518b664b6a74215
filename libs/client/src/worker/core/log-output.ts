import { Console } from 'node:console';
import { isMainThread } from 'node:worker_threads';
import { standardError } from '@synod/observability/standard-streams';
import { callGuarded } from '../../callbacks.js';
import { invalidOption } from '../../errors.js';

/** A line that a handler has logged, with the attempt that it belongs to. */
export interface HandlerLogEntry {
  readonly jobId: string;
  readonly attempt: number;
  /** The handler's name. */
  readonly handler: string;
  readonly queue: string;
  readonly message: string;
}

/** Receives what handlers pass to `context.log`. */
export type LogOutput = (entry: HandlerLogEntry) => void;

/** Unlike a plain write, a console survives a closed pipe. This one is private, so nothing that patches `console` sees it. */
let redirected: Console | undefined;

/**
 * @internal Returns the function for a worker's option `log`, or undefined if the option turns the output off.
 * @throws SynodClientError `invalidArgument`
 */
export function logOutputOf(option: LogOutput | boolean = true): LogOutput | undefined {
  if (typeof option === 'boolean') return option ? writeJsonLine : undefined;
  if (typeof option !== 'function') {
    throw invalidOption('log', 'log is false, or a function such as (entry) => logger.info(entry)');
  }
  return (entry) => callGuarded('log', () => option(entry));
}

/** Writes one line with the keys of Synod's own logs. It goes to stderr, because stdout may be the program's data. */
function writeJsonLine(entry: HandlerLogEntry): void {
  const line = JSON.stringify({ level: 'info', time: new Date().toISOString(), ...entry });
  if (isRedirected()) (redirected ??= new Console(process.stderr)).log('%s', line);
  else standardError().write(`${line}\n`);
}

/** Whether `process.stderr` leads elsewhere than the descriptor: to a parent thread, a process manager or a test. */
function isRedirected(): boolean {
  return !isMainThread || Object.hasOwn(process.stderr, 'write');
}
