import { invalid } from '../convert/checks.js';
import { isUnset } from '../values/plain.js';
import { warnOnce } from '../warnings.js';

type Link<Argument, Result> = (argument: Argument, next: () => Promise<Result>) => unknown;

/** One call of a list of middleware. */
export interface Chain<Argument, Result> {
  /** The option that the middleware came from, for messages. */
  readonly option: string;
  /** The first middleware is the outermost. */
  readonly middleware: readonly Link<Argument, Result>[];
  readonly argument: Argument;
  /** The work that the middleware surrounds. It is called at most once. */
  readonly work: () => Promise<Result>;
  /** Whether a middleware may return a result of its own without calling `next`. */
  readonly maySkipWork: boolean;
  /** Called when a middleware has thrown while the work is still going on. */
  readonly onAbandoned?: () => void;
}

/**
 * Returns a copy of an option's list of middleware, or undefined if there is none.
 * @throws SynodClientError `invalidArgument`
 */
export function checkedMiddleware<Item>(option: string, given: readonly Item[] | undefined): Item[] | undefined {
  if (given === undefined) return undefined;
  const isList: boolean = Array.isArray(given);
  if (!isList) throw invalid(option, 'must be a list of functions');
  const index = given.findIndex((item) => typeof item !== 'function');
  if (index >= 0) throw invalid(`${option}[${index}]`, 'must be a function');
  return given.length === 0 ? undefined : [...given];
}

/**
 * Runs the work inside the middleware from `index` on. The promise settles only after the work has, and no mistake with
 * `next` hides the work's outcome: a middleware that returns nothing passes that outcome on, with a warning.
 */
export async function runChain<Argument, Result>(chain: Chain<Argument, Result>, index = 0): Promise<Result> {
  const middleware = chain.middleware[index];
  if (middleware === undefined) return chain.work();
  const rest = new Rest(chain, index);
  let result: unknown;
  try {
    result = await middleware(chain.argument, rest.next);
  } catch (error) {
    await rest.abandon();
    throw error;
  }
  return rest.outcomeAfter(result);
}

/** The part of a chain that one middleware's `next` runs. */
class Rest<Argument, Result> {
  private outcome: Promise<Result> | undefined;
  private isPending = false;
  private hasMiddlewareEnded = false;

  constructor(
    private readonly chain: Chain<Argument, Result>,
    private readonly index: number,
  ) {}

  readonly next = (): Promise<Result> => {
    if (this.outcome !== undefined) return this.refuse('called next() twice: call it once');
    if (this.hasMiddlewareEnded) return this.refuse('called next() after it had ended: write `return await next()`');
    this.isPending = true;
    this.outcome = runChain(this.chain, this.index + 1);
    const settled = (): void => {
      this.isPending = false;
    };
    this.outcome.then(settled, settled);
    return this.outcome;
  };

  /** Call this when the middleware has thrown. Resolves when the rest of the chain has ended too. */
  async abandon(): Promise<void> {
    this.hasMiddlewareEnded = true;
    if (!this.isPending) return;
    this.chain.onAbandoned?.();
    await this.outcome?.catch(() => undefined);
  }

  /** Call this when the middleware has returned `result`. */
  async outcomeAfter(result: unknown): Promise<Result> {
    this.hasMiddlewareEnded = true;
    if (this.outcome === undefined) {
      // A function is probably `next` itself, without the call.
      const isDeliberate = this.chain.maySkipWork && !isUnset(result) && typeof result !== 'function';
      if (isDeliberate) return result as Result;
      throw this.error('ended without calling next(): write `return await next()`');
    }
    if (this.isPending) {
      this.warn('ended before next() had settled: write `return await next()`');
      return this.outcome;
    }
    if (result !== undefined) return result as Result;
    try {
      const dropped = await this.outcome;
      if (dropped !== undefined) this.warn('dropped the result of next(), which counts anyway: return it');
      return dropped;
    } catch (error) {
      this.warn('dropped the error of next(), which counts anyway: throw it again');
      throw error;
    }
  }

  /** The refusal is also a warning, because the middleware may not await the promise. */
  private refuse(mistake: string): Promise<never> {
    this.warn(mistake);
    const refusal = Promise.reject(this.error(mistake));
    refusal.catch(() => undefined);
    return refusal;
  }

  private error(mistake: string): Error {
    const error = new Error(this.describe(mistake));
    error.name = 'MiddlewareError';
    return error;
  }

  private warn(mistake: string): void {
    const message = this.describe(mistake);
    warnOnce('SYNOD_MIDDLEWARE_MISUSED', message, message);
  }

  private describe(mistake: string): string {
    const name = this.chain.middleware[this.index]?.name;
    return `${this.chain.option}[${this.index}]${name ? ` (${name})` : ''} ${mistake}`;
  }
}
