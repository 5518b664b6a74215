import { splitBySize } from '@synod/base';
import {
  CommandRefusedError,
  compareFencingTokens,
  journalAnswerToWire,
  journalEntryToWire,
  journalWriteBytesBound,
  journalWritesFromWire,
  triesLeft,
} from '@synod/contracts';
import type { ReadJournalWrite } from '@synod/contracts';
import { findEntry, MAX_FEATURE_LEVEL, neededFeatureLevel, supportsFeature } from '@synod/jobs';
import type {
  AttemptReport,
  Command,
  CommandReply,
  JobId,
  JobsView,
  JournalEntry,
  JournalWrite,
  JournalWriteResult,
  WorkerDescription,
} from '@synod/jobs';
import { messageBytes } from '@synod/wire';
import type { WireJournalAnswerInput, WireJournalWrite, WireSessionResponseInput } from '@synod/wire';
import { queueDefaults } from '../../api/queue-defaults.js';
import { entryForOlderWorker } from './older-workers.js';

/** The most bytes of writes that go into one log command, unless there is only one: half of a log entry's limit. */
const MAX_COMMAND_BYTES = 2 * 1024 * 1024;
/** The target size of a message with answers: a quarter of the transport's limit. */
const MAX_ANSWERS_BYTES = 2 * 1024 * 1024;
/** The most that an answer takes in a message beside its entry and its text. */
const ANSWER_FRAME_BYTES = 48;

export interface JournalWriterModules {
  readonly view: Pick<JobsView, 'activeAttempt' | 'awaitedHandler' | 'featureLevel' | 'queue' | 'values'>;
  readonly propose: (command: Command) => Promise<CommandReply>;
}

/** Takes the journal writes of one worker's session through the log, and builds the answers to them. */
export class JournalWriter {
  /** For each job, how many of its writes have been proposed and not yet applied. */
  private readonly unapplied = new Map<JobId, number>();

  constructor(private readonly modules: JournalWriterModules) {}

  /** Whether a report ends an attempt with an unapplied write. Proposing that report now could make the write stale. */
  isOvertakenBy(reports: readonly AttemptReport[]): boolean {
    return this.unapplied.size > 0 && reports.some(({ jobId, end }) => end !== undefined && this.unapplied.has(jobId));
  }

  /**
   * Proposes the valid writes of one message at once. When they are applied, resolves with the messages that answer all
   * of its writes, in order. Rejects if the log can't take the writes, or if the worker may not write at all.
   */
  async write(
    { workerId, incarnation, labels }: WorkerDescription,
    wires: readonly WireJournalWrite[],
  ): Promise<Iterable<WireSessionResponseInput>> {
    const read = this.read(wires);
    const writes = read.map(({ write }) => write).filter((write) => write !== undefined);
    const chunks = [...splitBySize(writes, MAX_COMMAND_BYTES, journalWriteBytesBound)];
    this.count(writes, 1);
    try {
      const replies = await Promise.all(
        chunks.map((chunk) => this.modules.propose({ type: 'writeJournal', workerId, incarnation, writes: chunk })),
      );
      return answerMessages(this.answers(read, replies.flatMap(resultsOf), labels));
    } finally {
      this.count(writes, -1);
    }
  }

  private read(wires: readonly WireJournalWrite[]): readonly ReadJournalWrite[] {
    const { view } = this.modules;
    const read = journalWritesFromWire(wires, {
      queueOf: (jobId) => view.activeAttempt(jobId)?.spec.queue,
      ofQueue: queueDefaults(view),
    });
    if (view.featureLevel >= MAX_FEATURE_LEVEL) return read;
    return read.map((item) => refuseAboveLevel(item, view.featureLevel));
  }

  private count(writes: readonly JournalWrite[], change: 1 | -1): void {
    for (const { jobId } of writes) {
      const count = (this.unapplied.get(jobId) ?? 0) + change;
      if (count === 0) this.unapplied.delete(jobId);
      else this.unapplied.set(jobId, count);
    }
  }

  /** `results` has one element for each valid write. */
  private *answers(
    read: readonly ReadJournalWrite[],
    results: readonly JournalWriteResult[],
    workerLabels: WorkerDescription['labels'],
  ): Generator<WireJournalAnswerInput> {
    let next = 0;
    for (const item of read) {
      if (item.write === undefined) {
        yield {
          sequence: item.sequence,
          outcome: 'JOURNAL_OUTCOME_REFUSED',
          message: item.problem,
          reason: item.reason,
        };
      } else {
        yield this.answer(item.sequence, item.write, results[next] as JournalWriteResult, workerLabels);
        next += 1;
      }
    }
  }

  /**
   * Builds the answer to one write. Command replies are stored and must stay small, so the journal entry of a wait is
   * read from the state, which may be newer than the write. If the attempt has ended since, the worker must stop it, as
   * for a stale write.
   */
  private answer(
    sequence: string,
    write: JournalWrite,
    result: JournalWriteResult,
    workerLabels: WorkerDescription['labels'],
  ): WireJournalAnswerInput {
    if (result.outcome !== 'accepted') return journalAnswerToWire(sequence, result);
    const attempt = this.modules.view.activeAttempt(write.jobId);
    if (attempt === undefined || compareFencingTokens(attempt.fencingToken, write.fencingToken) !== 0) {
      return journalAnswerToWire(sequence, { outcome: 'stale' });
    }
    const { spec, journal, failedAttempts = 0 } = attempt;
    const answer = journalAnswerToWire(sequence, result);
    answer.failedAttempts = failedAttempts;
    answer.triesLeft = triesLeft(spec, failedAttempts);
    const stored = needsStoredEntry(write) ? findEntry(journal, write.entry.name) : undefined;
    if (stored === undefined) return answer;
    const readsValues = supportsFeature(workerLabels, 'values');
    const readsAll = readsValues && supportsFeature(workerLabels, 'storedMessages');
    const toWire = (entry: JournalEntry) =>
      journalEntryToWire(readsAll ? entry : entryForOlderWorker(entry, readsValues));
    const call = stored.winner?.kind === 'call' ? findEntry(journal, stored.winner.name ?? '') : undefined;
    answer.entry = toWire(this.isEarlyFailure(write.jobId, call ?? stored) ? { ...stored, state: 'waiting' } : stored);
    if (call !== undefined) answer.call = toWire(call);
    return answer;
  }

  /**
   * A call may have failed by the time that its write is resent. If the caller has to wait for a stopped handler, the
   * call or its select is shown as waiting. The worker then suspends the job, which gets the failure in its next attempt.
   */
  private isEarlyFailure(jobId: JobId, entry: JournalEntry): boolean {
    const isFailedCall = entry.children !== undefined && entry.state === 'failed' && !entry.cancelled;
    return isFailedCall && this.modules.view.awaitedHandler(jobId) !== undefined;
  }
}

/** Refuses a write that the cluster's feature level doesn't allow. Proposing it would end the whole session. */
function refuseAboveLevel(item: ReadJournalWrite, level: number): ReadJournalWrite {
  const { sequence, write } = item;
  if (write === undefined) return item;
  const needed = neededFeatureLevel({ type: 'writeJournal', workerId: '', incarnation: 0, writes: [write] });
  if (needed <= level) return item;
  return {
    sequence,
    write: undefined,
    problem: `such durable steps need feature level ${needed}: upgrade all coordinators`,
  };
}

/** The worker knows a step's result. For a failed try, it needs the error as stored, which every replay will get. */
function needsStoredEntry({ entry }: JournalWrite): boolean {
  if (entry.kind === 'step') return entry.tries !== undefined && entry.error !== undefined;
  return entry.kind !== 'caught' && entry.kind !== 'publish' && entry.kind !== 'patch' && entry.kind !== 'withdrawn';
}

function resultsOf(reply: CommandReply): readonly JournalWriteResult[] {
  if (reply.type === 'refused') throw new CommandRefusedError(reply.refusal);
  if (reply.type !== 'journalWritten') throw new Error(`journal writes got the reply ${reply.type}`);
  return reply.results;
}

/** Each message is built only when it is asked for, because the entries of many waits can be large together. */
function* answerMessages(answers: Iterable<WireJournalAnswerInput>): Generator<WireSessionResponseInput> {
  for (const chunk of splitBySize(answers, MAX_ANSWERS_BYTES, answerBytes))
    yield { journalAnswers: { answers: chunk } };
}

function answerBytes({ entry, call, message = '' }: WireJournalAnswerInput): number {
  const entriesBytes = [entry, call].reduce((sum, it) => sum + (it ? messageBytes('JournalEntry', it) : 0), 0);
  return ANSWER_FRAME_BYTES + Buffer.byteLength(message) + entriesBytes;
}
