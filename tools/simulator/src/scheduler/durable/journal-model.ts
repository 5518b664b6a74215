import { fencingTokenToString } from '@synod/contracts';
import type { Command, JobEvent, JobState, JournalWrite } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';
import { decodeScript, SCRIPTED_HANDLER } from './scripts.js';
import type { Script } from './scripts.js';

const RULES = {
  heard: 'a valid journal write under the current fencing token is accepted',
  recorded: 'a handler gets no outcome that the journal lacks',
} as const;

/** The first write of a step or a wait that the log has accepted. */
export interface RecordedWrite {
  readonly written: JournalWrite['entry'];
  /** The earliest time of the log at which the write can have been applied. `timeMs` is the latest. */
  readonly earliestMs: number;
  readonly timeMs: number;
}

export interface DurableJob {
  readonly jobId: string;
  readonly script: Script;
  /** What the job's first keys depend on: its id, or its place in the call that has created it. */
  readonly origin: string;
  /** The steps that have an outcome, and the waits that have begun, by name and in order. */
  readonly journal: Map<string, RecordedWrite>;
  active: Holder | undefined;
  /** Undefined while the job is unfinished. */
  finalState: JobState | undefined;
  isCancelled: boolean;
  /** How often a retry has cut or emptied the journal. */
  cuts: number;
  /** How often a user or a caller has retried the finished job. */
  retries: number;
  lostAttempts: number;
}

/** An attempt of a durable job. */
export interface Holder {
  readonly job: DurableJob;
  readonly token: string;
  /** The job's journal when the attempt was assigned. */
  readonly inherited: ReadonlyMap<string, RecordedWrite>;
  /** The journal's entries for which the log has accepted a write of this attempt. */
  readonly accepted: Map<string, RecordedWrite>;
  /** The job's `cuts` when the attempt was assigned. */
  readonly cuts: number;
}

/** Returns the entry from which a step or a wait of the attempt has got its outcome. */
export function recordedFor(holder: Holder, name: string): RecordedWrite {
  const recorded = holder.accepted.get(name) ?? holder.inherited.get(name);
  if (recorded === undefined) throw new Violation(RULES.recorded, describe(holder, name));
  return recorded;
}

export function describe({ job, token }: Holder, name: string): string {
  return `${name} of ${job.jobId} (${job.script.mode}) with ${token}`;
}

/** Follows the journals of the scripted jobs through the commands and events of the log, and checks that writes are heard. */
export class JournalModel {
  readonly jobs = new Map<string, DurableJob>();
  private readonly holders = new Map<string, Holder>();
  /** The retries that the current log entry has accepted, by job id. */
  private readonly retries = new Map<string, Extract<Command, { type: 'retryJob' }>>();

  constructor(private readonly count: CountEvent) {}

  holder(token: string): Holder {
    const holder = this.holders.get(token);
    if (holder === undefined) throw new Violation('only an attempt that was assigned runs', token);
    return holder;
  }

  /** Call this before following the entry's events. A worker can't write for an attempt that the same entry assigns. */
  beginEntry(entry: ObservedEntry): void {
    this.retries.clear();
    for (const { body, reply } of entry.accepted) {
      if (body.type === 'retryJob') this.retries.set(body.jobId, body);
      if (body.type !== 'writeJournal' || reply.type !== 'journalWritten') continue;
      for (const [at, write] of body.writes.entries()) this.learnWrite(write, reply.results[at], entry);
    }
  }

  private learnWrite(
    write: JournalWrite,
    result: { readonly outcome: string } | undefined,
    { earliestMs, timeMs, events }: ObservedEntry,
  ): void {
    if (!this.jobs.has(write.jobId)) return;
    const holder = this.holder(fencingTokenToString(write.fencingToken));
    const { job, token } = holder;
    const written = write.entry;
    const detail = `${job.jobId} wrote ${written.name} with ${token}: ${JSON.stringify(result)}`;
    const isCurrent = job.active === holder;
    if (result?.outcome === 'stale') {
      const endsHere = events.some((event) => event.type === 'attemptFinished' && event.jobId === job.jobId);
      if (isCurrent && !endsHere) throw new Violation(RULES.heard, detail);
      if (job.active !== undefined && !isCurrent) this.count('staleWriteBesideNewHolder');
      return;
    }
    if (result?.outcome === 'noRoom') return;
    if (result?.outcome !== 'accepted') throw new Violation(RULES.heard, detail);
    if (written.kind === 'caught') return this.count('goingOnRecorded');
    // An error that has ended its attempt is no outcome, and its step runs again.
    if (written.kind === 'step' && written.error !== undefined && !written.isCaught) return;
    if (holder.accepted.has(written.name)) this.count('repeatedWriteAccepted');
    const recorded = job.journal.get(written.name) ?? { written, earliestMs, timeMs };
    job.journal.set(written.name, recorded);
    holder.accepted.set(written.name, recorded);
  }

  /** Returns the scripted job that the event is about, if any. */
  follow(event: JobEvent, { specOf }: ObservedEntry): DurableJob | undefined {
    if (!('jobId' in event)) return undefined;
    if (event.type === 'jobSubmitted') {
      const { task } = specOf(event.jobId);
      if (task.kind === 'handler' && task.handler === SCRIPTED_HANDLER)
        this.add(event.jobId, decodeScript(Buffer.from(task.payload, 'base64')));
    }
    const job = this.jobs.get(event.jobId);
    if (job !== undefined) this.update(job, event);
    return job;
  }

  private add(jobId: string, script: Script): void {
    const { calledBy } = script;
    const caller = calledBy && this.jobs.get(calledBy.jobId);
    this.jobs.set(jobId, {
      jobId,
      script,
      origin: caller ? `${keyScope(caller, caller.cuts)}/${calledBy.name}/${calledBy.index}` : jobId,
      journal: new Map(),
      active: undefined,
      finalState: undefined,
      isCancelled: false,
      cuts: 0,
      retries: 0,
      lostAttempts: 0,
    });
  }

  private update(job: DurableJob, event: JobEvent): void {
    switch (event.type) {
      case 'attemptAssigned': {
        const token = fencingTokenToString(event.fencingToken);
        job.active = { job, token, inherited: new Map(job.journal), accepted: new Map(), cuts: job.cuts };
        this.holders.set(token, job.active);
        return;
      }
      case 'attemptFinished':
        job.active = undefined;
        if (event.end.outcome === 'lost') job.lostAttempts += 1;
        return;
      case 'cancelRequested':
        job.isCancelled = true;
        return;
      case 'jobFinished':
        job.finalState = event.state;
        return;
      case 'jobReopened':
        return this.reopen(job);
      default:
        return;
    }
  }

  private reopen(job: DurableJob): void {
    const { fresh, fromEntry } = this.retries.get(job.jobId) ?? {};
    const names = [...job.journal.keys()];
    if (fresh || job.finalState === 'succeeded' || fromEntry !== undefined) {
      // The users name only the first step and the last step, whose places in the journal are certain.
      const kept = fromEntry === undefined ? 0 : names.indexOf(fromEntry);
      if (kept >= 0) for (const name of names.slice(kept)) job.journal.delete(name);
      job.cuts += 1;
      if (names.length > 0) this.count('retryCutJournal');
    } else if (names.length > 0) this.count('retryKeptJournal');
    job.finalState = undefined;
    job.isCancelled = false;
    job.retries += 1;
  }
}

/** Returns a text that is equal for two runs exactly if their steps must get the same keys. */
export function keyScope({ jobId, origin }: DurableJob, cuts: number): string {
  return cuts === 0 ? origin : `${jobId}@${cuts}`;
}
