import { fencingTokenToString } from '@synod/contracts';
import type { Command, CommandReply, JobEvent, JobState, JournalWrite, SelectWrite } from '@synod/jobs';
import { expectThat } from '../../../common/violation.js';
import type { ObservedEntry } from '../../../checkers/observed-entry.js';
import type { CountEvent } from '../../../common/counts.js';
import { decodePayload } from '../program.js';

export const RACE_HANDLER = 'race';
/** The names of a race's selects. */
export const ROUNDS = ['round-0', 'round-1', 'round-2', 'round-3'];
export const SIGNALS = ['pause', 'stop'];
export const TOPIC = 'note';
/** The last value that a race publishes. Its values count up from 0. */
export const FINAL_STAGE = ROUNDS.length + 2;

const RULES = {
  once: 'a started call has one job, unless a retry replaces an unsuccessful one',
  final: 'no retry resumes a call that has succeeded or that cancelCall has ended',
  forwards: 'a replay publishes no earlier value again',
  last: 'a job that has succeeded shows the last value that it published',
  failure: 'a race fails only with an error that its handler has thrown',
} as const;

/** The payload of a job that a race starts. */
export interface Entrant {
  readonly workMs: number;
  /** Whether the job's first attempt fails. */
  readonly fails: boolean;
  readonly caller: string;
  readonly name: string;
}

/** The payload of a race. */
export interface Race {
  readonly entrants: readonly Pick<Entrant, 'workMs' | 'fails'>[];
  readonly timeoutMs: number;
  /** Whether a failed call that wins fails the race. */
  readonly failsWithCall: boolean;
  readonly failsOnceAtEnd: boolean;
}

export interface CallOutcome {
  readonly name: string;
  readonly jobId: string;
  /** What the called job has returned, or undefined if the call has failed. */
  readonly result: unknown;
}

/** What a select has given to the handler. */
export type Winner =
  | ({ readonly kind: 'call' } & CallOutcome)
  | { readonly kind: 'signal'; readonly name: string; readonly data: unknown }
  | { readonly kind: 'message'; readonly data: unknown }
  | { readonly kind: 'timeout' };

/** The sources of a select that were there before the log entry with its first write. */
export interface WaitingSources {
  readonly hasSignal: boolean;
  readonly hasCall: boolean;
  /** How many messages the job had accepted, including those that earlier selects have taken. */
  readonly messageCount: number;
}

/** The attempts of a race from its submission or a retry until the next retry. */
export interface RaceRun {
  readonly job: RaceJob;
  /** The winners that handlers have seen, by round. */
  readonly winners: Winner[];
  readonly waitingSources: Map<string, WaitingSources>;
  /** The last value that the run has published, or -1. */
  stage: number;
}

export interface EntrantJob {
  readonly jobId: string;
  /** Undefined while the job is unfinished. */
  state: JobState | undefined;
  /** The states in which the job has ended. It has several if it was retried. */
  readonly ends: Set<JobState>;
  isCancelledByCall: boolean;
}

export class RaceJob {
  run: RaceRun = { job: this, winners: [], waitingSources: new Map(), stage: -1 };
  retries = 0;
  /** Undefined while the job is unfinished. */
  state: JobState | undefined;
  /** The data of the accepted messages, in their order. */
  readonly messages: unknown[] = [];
  /** The data of the accepted signals, by name. */
  readonly signals = new Map<string, unknown>();
  /** The latest job of each call, by the call's name. */
  readonly calls = new Map<string, EntrantJob>();
  /** The selects that have failed with a call, after which the handler has gone on. */
  readonly caught = new Set<string>();

  constructor(readonly jobId: string) {}
}

/** Follows the races and their calls through the commands and events of the log, and checks what needs no handler. */
export class RaceModel {
  readonly races = new Map<string, RaceJob>();
  readonly entrants = new Map<string, EntrantJob>();
  /** The run of each attempt, by its fencing token. A replaced attempt may go on after a retry. */
  readonly runs = new Map<string, RaceRun>();
  /** The entry from which the latest accepted retry of each race starts, by job id. */
  private readonly retriedFrom = new Map<string, string | undefined>();

  constructor(private readonly count: CountEvent) {}

  learn(entry: ObservedEntry): void {
    for (const { body, reply } of entry.accepted) {
      if (body.type !== 'writeJournal' || reply.type !== 'journalWritten') continue;
      const accepted = body.writes.filter((_, index) => reply.results[index]?.outcome === 'accepted');
      for (const write of accepted) this.learnWrite(write);
    }
    for (const { body, reply } of entry.accepted) this.learnRequest(body, reply);
    for (const event of entry.events) {
      if (event.type === 'jobSubmitted') this.add(event.jobId, entry);
      if (!('jobId' in event)) continue;
      const race = this.races.get(event.jobId);
      const entrant = this.entrants.get(event.jobId);
      if (race !== undefined) this.followRace(race, event);
      if (entrant !== undefined) this.followEntrant(entrant, event);
    }
  }

  private learnWrite({ jobId, entry }: JournalWrite): void {
    const job = this.races.get(jobId);
    if (job === undefined) return;
    if (entry.kind === 'caught') job.caught.add(entry.name);
    const cancelled = entry.kind === 'cancelCall' ? job.calls.get(entry.call) : undefined;
    if (cancelled !== undefined) cancelled.isCancelledByCall = true;
    if (entry.kind !== 'select' || job.run.waitingSources.has(entry.name)) return;
    job.run.waitingSources.set(entry.name, waitingSourcesOf(job, entry));
  }

  private learnRequest(body: Command, reply: CommandReply): void {
    const job = 'jobId' in body ? this.races.get(body.jobId) : undefined;
    if (job === undefined) return;
    if (body.type === 'retryJob') this.retriedFrom.set(job.jobId, body.fromEntry);
    if (body.type === 'sendMessage' && reply.type === 'messageSent' && !reply.replayed) {
      job.messages.push(JSON.parse(body.data));
    }
    const isGiven = reply.type === 'jobSignalled' && (reply.outcome === 'kept' || reply.outcome === 'delivered');
    if (body.type === 'signalHandler' && isGiven) job.signals.set(body.name, JSON.parse(body.data));
  }

  private add(jobId: string, { specOf }: ObservedEntry): void {
    const { task } = specOf(jobId);
    if (task.kind !== 'handler' || task.handler !== RACE_HANDLER) return;
    const payload = decodePayload(Buffer.from(task.payload, 'base64')) as Race | Entrant;
    if ('entrants' in payload) {
      this.races.set(jobId, new RaceJob(jobId));
      return;
    }
    const caller = this.races.get(payload.caller) as RaceJob;
    const earlier = caller.calls.get(payload.name);
    const mayReplace = caller.retries > 0 && earlier?.state !== undefined && mayRunAgain(earlier);
    expectThat(earlier === undefined || mayReplace, RULES.once, `${jobId} after ${earlier?.jobId}`);
    const entrant: EntrantJob = { jobId, state: undefined, ends: new Set(), isCancelledByCall: false };
    caller.calls.set(payload.name, entrant);
    this.entrants.set(jobId, entrant);
  }

  private followEntrant(entrant: EntrantJob, event: JobEvent): void {
    if (event.type === 'jobFinished') {
      entrant.state = event.state;
      entrant.ends.add(event.state);
    } else if (event.type === 'jobReopened') {
      expectThat(mayRunAgain(entrant), RULES.final, `${entrant.jobId} was ${entrant.state}`);
      entrant.state = undefined;
      this.count('retryResumedCall');
    }
  }

  private followRace(job: RaceJob, event: JobEvent): void {
    const { jobId, run } = job;
    switch (event.type) {
      case 'attemptAssigned':
        this.runs.set(fencingTokenToString(event.fencingToken), run);
        return;
      case 'attemptFinished': {
        const { outcome, errorType = '', message } = event.end;
        const isExpected = outcome !== 'failed' || errorType === 'CallFailed' || errorType === 'RangeError';
        expectThat(isExpected, RULES.failure, `${jobId}: ${errorType} ${message}`);
        if (outcome === 'lost' && run.winners.length > 0) this.count('raceLostItsWorker');
        if (errorType === 'RangeError') this.count('raceFailedAfterPublishing');
        return;
      }
      case 'jobPublished': {
        const stage = Number(event.value);
        expectThat(stage > run.stage, RULES.forwards, `${jobId} shows ${stage} after ${run.stage}`);
        run.stage = stage;
        return;
      }
      case 'jobFinished':
        job.state = event.state;
        expectThat(event.state !== 'succeeded' || run.stage === FINAL_STAGE, RULES.last, `${jobId}: ${run.stage}`);
        return;
      case 'jobReopened':
        return this.reopen(job);
      default:
        return;
    }
  }

  /** A retry forgets the selects from its entry on. A plain one forgets only a failure that the handler didn't catch. */
  private reopen(job: RaceJob): void {
    const from = this.retriedFrom.get(job.jobId);
    const { winners } = job.run;
    const isUncaught = (winner: Winner, round: number) =>
      winner.kind === 'call' && winner.result === undefined && !job.caught.has(ROUNDS[round] as string);
    const end = from === undefined ? winners.findIndex(isUncaught) : ROUNDS.indexOf(from);
    const kept = end < 0 ? [...winners] : winners.slice(0, end);
    if (end >= 0) for (const name of ROUNDS.slice(end)) job.caught.delete(name);
    for (const { kind } of winners.slice(kept.length)) this.count(`retryForgot ${kind}`);
    job.run = { job, winners: kept, waitingSources: new Map(), stage: -1 };
    job.state = undefined;
    job.retries += 1;
  }
}

function waitingSourcesOf(job: RaceJob, { signals, calls }: SelectWrite): WaitingSources {
  return {
    hasSignal: signals.some((name) => job.signals.has(name)),
    hasCall: calls.some((name) => job.calls.get(name)?.state !== undefined),
    messageCount: job.messages.length,
  };
}

function mayRunAgain({ state, isCancelledByCall }: EntrantJob): boolean {
  return state !== 'succeeded' && !isCancelledByCall;
}
