import { inspect } from 'node:util';
import {
  CALLED_JOBS_MAX,
  DELAY_MAX_MS,
  MAILBOX_MAX_MESSAGES,
  messageBytes,
  PAYLOAD_MAX_BYTES,
  RECEIVE_TOPICS_MAX,
  SELECT_SIGNALS_MAX,
  TOPIC_MAX_CHARACTERS,
} from '@synod/wire';
import type {
  WireCalledJob,
  WireCallInput,
  WireJournalEntry,
  WireMailboxMessage,
  WireReceiveInput,
  WireSelectInput,
  WireSignalWaitInput,
} from '@synod/wire';
import { settingsOf } from '../../arguments/settings.js';
import { specToWire } from '../../convert/spec.js';
import type { JobState } from '../../generated/api-types.js';
import { parseResult } from '../../jobs/job-result.js';
import { isTopic } from '../../jobs/messages.js';
import { detachLargePayloads } from '../../stored-values/large-payloads.js';
import { detachSurplus } from '../../stored-values/surplus-payloads.js';
import type { HandlerJob, JobSpec } from '../../types.js';
import { isObject } from '../../values/plain.js';
import { sizeProblem } from '../stored-values/too-large.js';
import { isSignalName } from './entry-names.js';
import { CallFailed, DurableStepError, SignalRejected, SignalTimedOut, type CallOutcome } from './errors.js';
import type { Message, ReceiveOptions, SignalWaitOptions } from './methods.js';
import type { SelectOptions } from './race-methods.js';
import { decodeValue } from './step-values.js';

const PROMPT_MAX_CHARACTERS = 1_000;
const CALL_MAX_BYTES = 4 * 1024 * 1024;

const FINAL_STATES: Readonly<Record<string, JobState>> = {
  JOB_STATE_SUCCEEDED: 'succeeded',
  JOB_STATE_CANCELLED: 'cancelled',
  JOB_STATE_EXPIRED: 'expired',
};

/**
 * Rounds a duration up to whole milliseconds. A negative duration, a time in the past, is 0.
 * @throws DurableStepError
 */
export function checkedDurationMs(what: string, durationMs: number): number {
  if (Number.isFinite(durationMs) && durationMs <= DELAY_MAX_MS) return Math.max(0, Math.ceil(durationMs));
  const given = typeof durationMs === 'number' ? inspect(durationMs) : `a value of the type ${typeof durationMs}`;
  throw new DurableStepError(`${what} must be a number of milliseconds, up to 366 days, not ${given}`);
}

/**
 * Refuses unknown options, because a misspelt timeout would let the job wait for ever.
 * @throws DurableStepError
 */
export function checkOptionNames(owner: string, options: unknown, known: readonly string[]): void {
  if (!isObject(options) || Array.isArray(options)) {
    throw new DurableStepError(`the options of ${owner} must be like { ${known[0]} }`);
  }
  const settings = refuseIfInvalid(`an argument of ${owner}`, () => settingsOf(options, 'options', known));
  const unknownName = Object.keys(settings).find((name) => !known.includes(name));
  if (unknownName === undefined) return;
  throw new DurableStepError(`${owner} has the unknown option ${unknownName}: use ${known.join(' or ')}`);
}

/** @throws DurableStepError */
export function receiveOf(name: string, options: ReceiveOptions = {}): WireReceiveInput {
  checkOptionNames(`the receive "${name}"`, options, ['topics', 'max', 'timeoutMs']);
  const { topics, max = 1, timeoutMs } = options;
  if (topics !== undefined && (!isListOf(topics, RECEIVE_TOPICS_MAX, isTopic) || topics.length === 0)) {
    throw new DurableStepError(
      `the topics of "${name}" must be a list of 1 to ${RECEIVE_TOPICS_MAX} names with 1 to ${TOPIC_MAX_CHARACTERS} printable characters: leave the option out to receive all topics`,
    );
  }
  if (!Number.isInteger(max) || max < 1 || max > MAILBOX_MAX_MESSAGES) {
    throw new DurableStepError(`the option max of "${name}" must be a whole number from 1 to ${MAILBOX_MAX_MESSAGES}`);
  }
  const receive = { topics: [...new Set(topics)], max };
  if (timeoutMs === undefined) return receive;
  return { ...receive, timeoutMs: checkedDurationMs(`the timeout of "${name}"`, timeoutMs) };
}

/**
 * `nameOfCall` checks one of the listed calls, and returns its name.
 * @throws DurableStepError
 */
export function selectOf(name: string, options: SelectOptions, nameOfCall: (call: unknown) => string): WireSelectInput {
  checkOptionNames(`the select "${name}"`, options, ['calls', 'topics', 'signals', 'timeoutMs']);
  const { calls = [], topics = [], signals = [], timeoutMs } = options;
  if (!isListOf(calls, CALLED_JOBS_MAX, () => true)) {
    throw new DurableStepError(`the calls of "${name}" must be a list of at most ${CALLED_JOBS_MAX} started calls`);
  }
  if (!isListOf(topics, RECEIVE_TOPICS_MAX, isTopic)) {
    throw new DurableStepError(
      `the topics of "${name}" must be a list of at most ${RECEIVE_TOPICS_MAX} names with 1 to ${TOPIC_MAX_CHARACTERS} printable characters`,
    );
  }
  if (!isListOf(signals, SELECT_SIGNALS_MAX, (signal) => typeof signal === 'string' && isSignalName(signal))) {
    throw new DurableStepError(
      `the signals of "${name}" must be a list of at most ${SELECT_SIGNALS_MAX} names with 1 to 64 ASCII letters, digits, "_" and "-"`,
    );
  }
  if (calls.length + topics.length + signals.length === 0 && timeoutMs === undefined) {
    throw new DurableStepError(`the select "${name}" would wait for ever: give it calls, topics, signals or timeoutMs`);
  }
  const select = {
    calls: [...new Set(calls)].map(nameOfCall),
    topics: [...new Set(topics)],
    signals: [...new Set(signals)],
  };
  if (timeoutMs === undefined) return select;
  return { ...select, timeoutMs: checkedDurationMs(`the timeout of "${name}"`, timeoutMs) };
}

function isListOf(list: unknown, maxLength: number, isItem: (item: unknown) => boolean): boolean {
  return Array.isArray(list) && list.length <= maxLength && list.every(isItem);
}

/** @throws DurableStepError */
export function signalWaitOf(name: string, options: SignalWaitOptions = {}): WireSignalWaitInput {
  checkOptionNames(`the wait "${name}"`, options, ['timeoutMs', 'prompt']);
  const { timeoutMs, prompt = '' } = options;
  if (typeof prompt !== 'string' || prompt.length > PROMPT_MAX_CHARACTERS || !prompt.isWellFormed()) {
    throw new DurableStepError(`the prompt of "${name}" must be a text of at most ${PROMPT_MAX_CHARACTERS} characters`);
  }
  if (timeoutMs === undefined) return { prompt };
  // In the protocol, 0 means no limit.
  return { prompt, timeoutMs: Math.max(1, checkedDurationMs(`the timeout of "${name}"`, timeoutMs)) };
}

/** @throws DurableStepError */
export function checkCalledJobs(name: string, jobs: readonly HandlerJob[], stored: WireJournalEntry | undefined): void {
  const isList: boolean = Array.isArray(jobs);
  if (!isList) throw new DurableStepError(`the call "${name}" needs a list of jobs`);
  if (stored !== undefined && stored.children.length !== jobs.length) {
    throw new DurableStepError(
      `the call "${name}" was recorded with ${stored.children.length} jobs, but now has ${jobs.length}: compute the list in a step`,
    );
  }
  if (jobs.length > CALLED_JOBS_MAX) {
    throw new DurableStepError(
      `the call "${name}" has ${jobs.length} jobs, more than ${CALLED_JOBS_MAX}: give each job several items`,
    );
  }
  if (![...jobs].every((job) => isObject(job) && isObject(job.handler))) {
    throw new DurableStepError(`the call "${name}" takes only handler jobs, such as \`definition.job(payload)\``);
  }
}

interface CallSettings {
  readonly isList: boolean;
  readonly hasStore: boolean;
  /** The limit key for jobs without one of their own. */
  readonly limitKey: string | undefined;
}

/** A call's write to the journal, and the large payloads that must be uploaded before it is sent. */
export interface PreparedCall {
  readonly call: WireCallInput;
  readonly payloads: readonly Uint8Array[];
}

/** @throws DurableStepError */
export function callOf(
  name: string,
  jobs: readonly JobSpec[],
  { isList, hasStore, limitKey }: CallSettings,
): PreparedCall {
  const specs = jobs.map((job, index) =>
    refuseIfInvalid(`job ${index} of the call "${name}"`, () => specToWire(job, limitKey)),
  );
  const payloads = refuseIfInvalid(`a job of the call "${name}"`, () => detachLargePayloads(specs));
  const tooLarge = sizeProblem(payloads[0]?.length ?? 0, PAYLOAD_MAX_BYTES, hasStore);
  if (tooLarge !== undefined) throw new DurableStepError(`a payload of the call "${name}" ${tooLarge}`);
  const call = { specs, isList };
  // A larger message would break the worker's session each time that it is sent.
  while (messageBytes('Call', call) > CALL_MAX_BYTES) {
    const surplus = hasStore ? detachSurplus(specs) : [];
    if (surplus.length === 0) {
      const advice = hasStore ? 'make several calls' : 'make several calls, or give the coordinators --value-store';
      throw new DurableStepError(`the jobs of the call "${name}" take more than ${CALL_MAX_BYTES} bytes: ${advice}`);
    }
    payloads.push(...surplus);
  }
  return { call, payloads };
}

function refuseIfInvalid<Value>(what: string, convert: () => Value): Value {
  try {
    return convert();
  } catch (error) {
    throw new DurableStepError(`${what} is invalid: ${(error as Error).message}`);
  }
}

/** Returns the data of a wait for a signal that is over, or throws its error. */
export function signalOutcome({ name, state, value, error, signal }: WireJournalEntry): unknown {
  if (state === 'JOURNAL_ENTRY_STATE_SUCCEEDED') return decodeValue(value);
  if (error?.type === 'SignalTimedOut') throw new SignalTimedOut(error.message);
  throw new SignalRejected(error?.message ?? `the signal "${name}" was rejected`, signal?.reason, decodeValue(value));
}

export function messageOf({ topic, data }: WireMailboxMessage): Message {
  return { topic, data: decodeValue(data) };
}

/** Returns the results of a call that is over, or throws its error. */
export function callResults({ name, state, error, children }: WireJournalEntry): unknown[] {
  const outcomes = children.map(outcomeOf);
  if (state === 'JOURNAL_ENTRY_STATE_SUCCEEDED') return outcomes.map(({ result }) => result);
  throw new CallFailed(error?.message ?? `the call "${name}" has failed`, outcomes);
}

export function outcomeOf({ jobId, state, result, error }: WireCalledJob): CallOutcome {
  return {
    jobId,
    state: FINAL_STATES[state] ?? 'failed',
    result: error ? undefined : parseResult(Buffer.from(result).toString()),
    error: error ? { type: error.type, message: error.message } : undefined,
  };
}
