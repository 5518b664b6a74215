import { VirtualClock } from '@synod/testkit';
import type { WireAssignment, WireAttemptEndInput, WireJournalAnswer, WireJournalWriteInput } from '@synod/wire';
import { withMiddleware, type DurableMiddleware } from '../../middleware/attempts.js';
import { AttemptRunner } from '../core/runner.js';
import type { Handler, HandlerContext, RetryMethods } from '../handlers/context.js';
import { HeldUpWaits } from '../safeguards/held-up-waits/held-up-waits.js';
import { uncaughtErrors } from '../safeguards/uncaught-errors/uncaught-errors.js';
import type { DurableMethods, LoopMethods, StateMethods } from './methods.js';
import type { RaceMethods } from './race-methods.js';

export type Context = HandlerContext & RetryMethods & DurableMethods & LoopMethods & RaceMethods & StateMethods;

export const REF = { jobId: 'j1', attempt: 1, fencingToken: '1' };

/** Lets everything happen that needs no answer and no timer. */
export async function turns(): Promise<void> {
  for (let turn = 0; turn < 10; turn += 1) await new Promise(setImmediate);
}

/** One attempt on a virtual clock, whose journal writes the test answers by hand. */
export class Bench {
  readonly clock = new VirtualClock();
  readonly writes: WireJournalWriteInput[] = [];
  readonly logLines: string[] = [];
  readonly runner: AttemptRunner;
  end: WireAttemptEndInput | undefined;
  isSure = true;
  isInSession = true;
  doubts = 0;
  onReport = (): void => undefined;
  private readonly answers = new Map<string, (answer: WireJournalAnswer) => void>();

  constructor(handler: (context: Context) => unknown, fields: object = {}, middleware?: DurableMiddleware[]) {
    this.runner = new AttemptRunner(withMiddleware(new Map([['work', handler as Handler]]), middleware), {
      clock: this.clock,
      safeguards: [new HeldUpWaits(this.clock), uncaughtErrors],
      logOutput: ({ message }) => void this.logLines.push(message),
      lease: { isSure: (leaseMs) => this.isSure || leaseMs === Infinity, hasLapsed: () => false },
      report: (_token, { end }) => {
        this.end ??= end ?? undefined;
        this.onReport();
      },
      onDoubt: () => {
        this.doubts += 1;
      },
      journal: {
        timers: this.clock,
        isInSession: () => this.isInSession,
        write: (write, onAnswer) => {
          this.writes.push(write);
          this.answers.set(write.name ?? '', onAnswer);
        },
      },
    });
    this.assign(fields);
  }

  assign(fields: object): void {
    const spec = { handler: { handler: 'work' }, mode: 'EXECUTION_MODE_AT_LEAST_ONCE' };
    const defaults = {
      spec,
      journal: [],
      journalScope: 'scope',
      journalVersion: 4,
      patches: {},
      pendingPatches: [],
      publishedPosition: '0',
      triesLeft: 1,
    };
    this.runner.assign({ ...REF, ...defaults, notRetriedErrors: [], ...fields } as unknown as WireAssignment);
  }

  get names(): unknown[] {
    return this.writes.map(({ name }) => name);
  }

  async pass(durationMs: number): Promise<void> {
    await turns();
    this.clock.advance(durationMs);
    this.runner.sweep();
    await turns();
  }

  async answer(name: string, fields: Partial<WireJournalAnswer> = {}): Promise<void> {
    await turns();
    const onAnswer = this.answers.get(name) as (answer: object) => void;
    onAnswer({ outcome: 'JOURNAL_OUTCOME_ACCEPTED', message: '', entry: null, ...fields });
    await turns();
  }
}

export function gate(): { readonly opened: Promise<void>; open(): void } {
  let open = (): void => undefined;
  const opened = new Promise<void>((resolve) => (open = resolve));
  return { opened, open };
}
