import { isDeepStrictEqual } from 'node:util';
import type { WireJournalAnswer, WireJournalWriteInput } from '@synod/wire';
import { Violation } from '../../common/violation.js';
import type { CountEvent } from '../../common/counts.js';
import { describe, keyScope, recordedFor } from './journal-model.js';
import type { Holder, JournalModel } from './journal-model.js';
import type { Outcome } from './scripted-handler.js';

const RULES = {
  once: 'no step runs again after its result was acknowledged',
  rejected: 'a holder whose result was rejected starts no further step',
  durable: 'a write is acknowledged only after the log has accepted it',
  waits: 'a step returns only after its result was acknowledged',
  replay: 'a step returns the outcome that the journal has stored',
  caught: 'a handler goes on after an error only once the error is stored',
  key: 'the key of a step changes when a retry cuts the journal, and only then',
} as const;

/** What a worker has done and received for one attempt. */
interface Run {
  readonly started: Set<string>;
  readonly acknowledged: Set<string>;
  /** The steps whose errors the handler has caught. */
  readonly caught: Set<string>;
  isRejected: boolean;
}

/** Checks what handlers do and get against the log, and against the answers that have reached their workers. */
export class StepChecker {
  private readonly runs = new Map<Holder, Run>();
  /** The key of each step, by scope and name. */
  private readonly keys = new Map<string, string>();
  private readonly usedKeys = new Set<string>();

  constructor(
    private readonly model: JournalModel,
    private readonly count: CountEvent,
  ) {}

  answered({ attempt, name = '', step, caught }: WireJournalWriteInput, { outcome }: WireJournalAnswer): void {
    const holder = this.model.holder(String(attempt?.fencingToken));
    const run = this.runOf(holder);
    if (outcome !== 'JOURNAL_OUTCOME_ACCEPTED') {
      run.isRejected = true;
      if (outcome === 'JOURNAL_OUTCOME_STALE') this.count(`staleWriteAnswered ${holder.job.script.mode}`);
    } else if (!caught && (!step?.error || step.isCaught)) {
      if (!holder.accepted.has(name)) throw new Violation(RULES.durable, describe(holder, name));
      run.acknowledged.add(name);
    }
  }

  stepStarted(holder: Holder, name: string, key: string): void {
    const { job, inherited } = holder;
    const run = this.runOf(holder);
    const detail = describe(holder, name);
    if (run.isRejected) throw new Violation(RULES.rejected, detail);
    if (job.journal.has(name) || run.started.has(name)) throw new Violation(RULES.once, detail);
    run.started.add(name);
    const unstored = [...run.caught].find((it) => !inherited.has(it) && !run.acknowledged.has(it));
    if (unstored !== undefined) throw new Violation(RULES.caught, `${detail}, after ${unstored}`);
    this.checkKey(holder, name, key);
  }

  stepEnded(holder: Holder, name: string, outcome: Outcome): void {
    const { job, inherited } = holder;
    const run = this.runOf(holder);
    const detail = `${describe(holder, name)}: ${JSON.stringify(outcome)}`;
    const isReplay = inherited.has(name);
    if ('error' in outcome && !isReplay) {
      run.caught.add(name);
      return;
    }
    // If a rejected holder goes on, its next step breaks the rule for rejections.
    if (run.isRejected) return;
    if (!isReplay && !run.acknowledged.has(name)) throw new Violation(RULES.waits, detail);
    const { written } = recordedFor(holder, name);
    if (written.kind !== 'step') throw new Violation(RULES.replay, detail);
    const { error, value } = written;
    const stored = error ? { error: error.type, message: error.message } : { value: JSON.parse(value) as unknown };
    if (!isDeepStrictEqual(outcome, stored))
      throw new Violation(RULES.replay, `${detail}, not ${JSON.stringify(stored)}`);
    if (!isReplay) return;
    if (job.lostAttempts > 0) this.count('stepReplayedAfterLoss');
    if (error !== undefined) this.count('caughtErrorReplayed');
  }

  private checkKey(holder: Holder, name: string, key: string): void {
    const step = `${keyScope(holder.job, holder.cuts)}/${name}`;
    const earlier = this.keys.get(step);
    if (earlier === undefined ? this.usedKeys.has(key) : earlier !== key)
      throw new Violation(RULES.key, describe(holder, name));
    if (earlier !== undefined) this.count('interruptedStepRanAgain');
    this.keys.set(step, key);
    this.usedKeys.add(key);
  }

  private runOf(holder: Holder): Run {
    const run = this.runs.get(holder) ?? {
      started: new Set(),
      acknowledged: new Set(),
      caught: new Set(),
      isRejected: false,
    };
    this.runs.set(holder, run);
    return run;
  }
}
