import { clientError, type SynodClientError } from '../../errors.js';
import type { HandlerContext, RetryMethods } from '../core/attempt.js';
import type { DurableMethods } from '../durable/methods.js';
import type { HandlerResult } from '../core/outcome.js';
import type { Handler, NamedHandler } from '../core/runner.js';

/** A worker's handlers: an object that maps names to functions, or a list of handlers from {@link defineHandler}. */
export type WorkerHandlers =
  | Readonly<Record<string, (context: HandlerContext & RetryMethods & DurableMethods) => HandlerResult>>
  | readonly NamedHandler[];

/** @throws SynodClientError `invalidArgument` if two handlers have the same name */
export function handlersByName(handlers: WorkerHandlers): ReadonlyMap<string, Handler> {
  if (!isList(handlers)) return new Map(Object.entries(handlers as Readonly<Record<string, Handler>>));
  const named = new Map(handlers.map(({ name, run }) => [name, run]));
  if (named.size < handlers.length) throw invalidOption('handlers', 'two handlers of a worker have the same name');
  return named;
}

function isList(handlers: WorkerHandlers): handlers is readonly NamedHandler[] {
  return Array.isArray(handlers);
}

export function invalidOption(field: string, description: string): SynodClientError {
  return clientError('invalidArgument', description, { violations: [{ field, description }] });
}
