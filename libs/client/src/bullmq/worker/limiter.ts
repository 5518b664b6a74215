// A limiter is the queue's default rate, so the global rate limit takes precedence, as it does in BullMQ. Each worker
// declares its limiter in a label, and keeps the default rate at the strictest one that a live worker declares.
import type { RateLimiterOptions } from 'bullmq';
import { hasCode, warn } from '../errors.js';
import { handlerOf } from '../names.js';
import { configure, rateOf } from '../queue-settings.js';
import { readQueue, type Scope } from '../scope.js';

const LIMITER_LABEL = 'bullmq.limiter';
const NO_LIMITER = 'none';

/** How often a worker checks the queue's default rate while that is its own limiter, and while it is another's. */
const OWN_CHECK_MS = 10_000;
const FOREIGN_CHECK_MS = 2_000;

/** A limiter as `MAX/DURATION`, or `NO_LIMITER`. */
type Declaration = string;

function declarationOf(limiter: RateLimiterOptions | undefined): Declaration {
  return limiter ? `${Number(limiter.max)}/${Number(limiter.duration)}` : NO_LIMITER;
}

function limiterOf(declaration: Declaration): RateLimiterOptions {
  const [max = 0, duration = 0] = declaration.split('/').map(Number);
  return { max, duration };
}

/** Returns the limiter that allows the fewest jobs in the long run, or among equals the smallest burst. */
function strictest(declarations: readonly Declaration[]): RateLimiterOptions | undefined {
  return declarations
    .filter((declaration) => declaration !== NO_LIMITER)
    .map(limiterOf)
    .sort((left, right) => left.max * right.duration - right.max * left.duration || left.max - right.max)[0];
}

export function limiterLabelOf(limiter: RateLimiterOptions | undefined): Record<string, string> {
  return { [LIMITER_LABEL]: declarationOf(limiter) };
}

/** Keeps the queue's default rate up to date on behalf of one worker. */
export class Limiter {
  private started: Promise<void> | undefined;
  private timer: NodeJS.Timeout | undefined;
  private isClosed = false;

  constructor(
    private readonly scope: Scope,
    private readonly own: RateLimiterOptions | undefined,
  ) {}

  /** Resolves after the first check. It rejects if the worker's own limiter can't be set, and the next call tries again. */
  start(): Promise<void> {
    this.started ??= this.own
      ? this.check().catch((error: unknown) => {
          this.started = undefined;
          if (!isDenied(error)) throw error;
          throw new Error(`The worker takes no jobs, because it may not set its limiter: ${this.advice}`, {
            cause: error,
          });
        })
      : this.checkQuietly();
    return this.started;
  }

  close(): void {
    this.isClosed = true;
    clearTimeout(this.timer);
  }

  private get advice(): string {
    return `give useSynod() or SYNOD_TOKEN a token with the role operator, or set the --default-rate of the queue ${this.scope.queue} with "synod queue set"`;
  }

  private async checkQuietly(): Promise<void> {
    try {
      await this.check();
    } catch (error) {
      if (!isDenied(error)) return this.checkAfter(FOREIGN_CHECK_MS);
      // If the token may read the queue, it was the change that was denied.
      if (await readQueue(this.scope).catch(() => undefined))
        warn(`The queue's limiter is not what its workers declare: ${this.advice}`);
    }
  }

  private async check(): Promise<void> {
    const { settings: { rate, defaultRate } = {}, ready, nextTokenMs } = (await readQueue(this.scope)) ?? {};
    const current = declarationOf(defaultRate && { max: defaultRate.tokens, duration: defaultRate.perMs });
    const own = declarationOf(this.own);
    if (current === own) return this.checkAfter(OWN_CHECK_MS);
    const wanted = strictest([own, ...(await this.declarations())]);
    if (declarationOf(wanted) !== current) {
      await configure(this.scope, ({ defaultRate: _, ...others }) =>
        wanted ? { ...others, defaultRate: rateOf(wanted) } : others,
      );
    } else if (ready && nextTokenMs && !rate) {
      warn(
        "On Synod, the strictest limiter among a queue's workers holds back all of them. Give them the same limiter, or use two queues.",
      );
    }
    this.checkAfter(FOREIGN_CHECK_MS);
  }

  private async declarations(): Promise<Declaration[]> {
    const { client, queue } = this.scope;
    const workers = (await client.workers()).filter(({ handlers }) => handlers.includes(handlerOf(queue)));
    return workers.flatMap(({ labels }) => labels[LIMITER_LABEL] ?? []);
  }

  private checkAfter(delayMs: number): void {
    if (!this.isClosed) this.timer = setTimeout(() => void this.checkQuietly(), delayMs).unref();
  }
}

function isDenied(error: unknown): boolean {
  return hasCode(error, 'permissionDenied', 'unauthenticated');
}
