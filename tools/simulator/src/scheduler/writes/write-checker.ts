import { isDeepStrictEqual } from 'node:util';
import type { SynodClientError } from '@synod/client';
import type { CommandEnvelope, CommandReply } from '@synod/jobs';
import { Violation } from '../../common/violation.js';
import type { Method } from '../all-features/api.js';
import type { ObservedEntry } from '../../checkers/observed-entry.js';
import type { CountEvent } from '../../common/counts.js';

export const WRITE_RULES = {
  once: 'a call takes effect at most once',
  late: 'a call has no effect after a definite answer',
  refused: 'a call that is refused has had no effect',
  succeeded: 'a call that succeeds has had an effect',
  sameAnswer: 'a repeat gets the first answer',
};

/** The label of a submitted job that holds the number of its call. One stream or batch carries several calls. */
export const CALL_LABEL = 'call';

/** One call of a method of the library. */
export interface Call {
  readonly number: number;
  readonly effects: Effect[];
  /** The unary try whose response the library has got. */
  answeredTry?: Try;
  hasDefiniteAnswer?: true;
}

/** One unary request, or one stream. */
export interface Try {
  readonly method: Method;
  readonly call: Call | undefined;
  /** The address from which the try seems to come. The log records it with each command. */
  readonly peer: string;
  /** What the coordinator has answered, whether or not the library has got it. */
  response?: unknown;
  /** Set once the library waits no longer for the try. */
  hasEnded?: true;
}

interface Effect {
  readonly by: Try;
  /** What the command has acted on, such as a job or a time of a schedule. */
  readonly subjects: readonly string[];
  readonly createdJobIds: readonly string[];
}

/** These calls may fail when they are half done. */
const OF_SEVERAL_COMMANDS: ReadonlySet<Method> = new Set([
  'CancelJobs',
  'ChangeJobs',
  'DeleteJobs',
  'RetryJobs',
  'BackfillSchedule',
  'RekeySecrets',
]);

/**
 * Compares the answers that callers get with the log. It finds the call of a command by the caller's address, and reads
 * neither the identities of writes nor what the state remembers about them.
 */
export class WriteChecker {
  private readonly calls: Call[] = [];
  private readonly tries = new Map<string, Try>();
  private readonly backfilledRunIds = new Set<string>();

  constructor(private readonly event: CountEvent) {}

  get callCount(): number {
    return this.calls.length;
  }

  newCall(): Call {
    const call = { number: this.calls.length, effects: [] };
    this.calls.push(call);
    return call;
  }

  sent(method: Method, call: Call | undefined): Try {
    const sent = { method, call, peer: `try-${this.tries.size}.invalid` };
    this.tries.set(sent.peer, sent);
    return sent;
  }

  tryDelivered({ method, hasEnded }: Try): void {
    if (hasEnded) this.event(`deliveredLate ${method}`);
  }

  tryEnded(ended: Try, response: unknown): void {
    ended.hasEnded = true;
    if (response !== undefined && ended.call !== undefined) ended.call.answeredTry = ended;
  }

  /** `expected.jobIds` are the ids with which a submission was answered. */
  succeeded(call: Call, expected: { readonly hasEffect: boolean; readonly jobIds?: readonly string[] }): void {
    call.hasDefiniteAnswer = true;
    check(call.effects.length > 0 || !expected.hasEffect, WRITE_RULES.succeeded, call);
    const createdJobIds = call.effects.flatMap((effect) => effect.createdJobIds);
    check(isDeepStrictEqual(expected.jobIds ?? createdJobIds, createdJobIds), WRITE_RULES.sameAnswer, call);
  }

  failed(call: Call, { code, facts, message }: SynodClientError): void {
    if (code === 'internal' || code === 'invalidArgument') {
      throw new Violation('a request succeeds, or is refused for a known reason', `${code}: ${message}`);
    }
    if (facts.mayHaveTakenEffect) return this.event(`outcomeUnknown ${facts.reason}`);
    call.hasDefiniteAnswer = true;
    this.event(`refused ${facts.reason}`);
    check(
      call.effects.every(({ by }) => OF_SEVERAL_COMMANDS.has(by.method)),
      WRITE_RULES.refused,
      call,
      message,
    );
  }

  learn({ commands }: ObservedEntry): void {
    for (const envelope of commands) {
      const by = this.tries.get(envelope.caller?.address ?? '');
      if (by === undefined) continue;
      const { reply } = envelope;
      for (const [call, createdJobIds] of this.callsOf(by, envelope, reply)) {
        this.count(call, reply);
        const subjects = subjectsOf(envelope, reply, this.backfilledRunIds);
        if (subjects.length > 0) this.tookEffect(call, { by, subjects, createdJobIds });
      }
    }
  }

  /** Call this at the end, when the first answers that were held up are known too. */
  checkRepeatedAnswers(): void {
    for (const call of this.calls) {
      const { answeredTry, effects } = call;
      const first = effects[0]?.by;
      if (first?.response === undefined || answeredTry?.method !== first.method || answeredTry === first) continue;
      if (OF_SEVERAL_COMMANDS.has(first.method)) continue;
      const answers = [first, answeredTry].map(({ response }) => JSON.stringify(response, withoutNotes));
      check(answers[0] === answers[1], WRITE_RULES.sameAnswer, call, answers.join(', and then '));
      this.event('repeatAnsweredFromTable');
    }
  }

  /** Returns the calls that a command belongs to, each with the jobs that the command has submitted for it. */
  private callsOf(by: Try, { body }: CommandEnvelope, reply: CommandReply): ReadonlyMap<Call, readonly string[]> {
    const jobIds = reply.type === 'jobsSubmitted' ? reply.jobIds : [];
    if (by.call !== undefined) return new Map([[by.call, jobIds]]);
    const calls = new Map<Call, readonly string[]>();
    for (const [index, { labels }] of (body.type === 'submitJobs' ? body.specs : []).entries()) {
      const call = this.calls[Number(labels[CALL_LABEL])] as Call;
      calls.set(call, [...(calls.get(call) ?? []), ...jobIds.slice(index, index + 1)]);
    }
    return calls;
  }

  private tookEffect(call: Call, effect: Effect): void {
    const earlier = [...call.effects];
    call.effects.push(effect);
    this.event(`tookEffect ${effect.by.method}`);
    check(!call.hasDefiniteAnswer, WRITE_RULES.late, call);
    check(!earlier.some((other) => isRepeatedBy(other, effect)), WRITE_RULES.once, call);
  }

  private count(call: Call, reply: CommandReply): void {
    if (reply.type === 'writeFenced') this.event(reply.tookEffect ? 'fenceFoundEffect' : 'fenceBeforeAnswer');
    if (reply.type !== 'refused') return;
    const { code } = reply.refusal;
    if (code !== 'writeSuperseded' && code !== 'writeExpired') return;
    if (call.hasDefiniteAnswer)
      this.event(`lateCopy ${code} ${call.effects.length > 0 ? 'afterEffect' : 'afterRefusal'}`);
  }
}

function hasEffect(reply: CommandReply): boolean {
  if (reply.type === 'jobSignalled') return reply.outcome === 'delivered' || reply.outcome === 'kept';
  if ('replayed' in reply && reply.replayed) return false;
  return reply.type !== 'refused' && reply.type !== 'writeFenced';
}

/** Returns what a command has acted on, which is nothing if it has had no effect. Adds new runs to `knownRunIds`. */
function subjectsOf({ body }: CommandEnvelope, reply: CommandReply, knownRunIds: Set<string>): readonly string[] {
  if (!hasEffect(reply)) return [];
  if (body.type === 'backfillSchedule' && reply.type === 'scheduleBackfilled') {
    // With an idempotency key, the reply names the runs, also those that an earlier try has created.
    const { jobIds = [] } = reply;
    const times = body.nominalMs.filter((_, index) => !knownRunIds.has(jobIds[index] as string));
    for (const jobId of jobIds) knownRunIds.add(jobId);
    return times.map(String);
  }
  // Coordinators disagree about the newest key here, so a secret may need it again while a call is under way.
  if (body.type === 'rekeySecret') return [`${body.name} ${body.ifRevision}`];
  return 'jobId' in body ? [body.jobId] : [reply.type];
}

function isRepeatedBy(first: Effect, second: Effect): boolean {
  if (!OF_SEVERAL_COMMANDS.has(first.by.method)) return true;
  return first.subjects.some((subject) => second.subjects.includes(subject));
}

/** Omits the fields that may differ in the answer to a repeated write: its mark `replayed`, and those computed again. */
function withoutNotes(field: string, value: unknown): unknown {
  return field === 'warnings' || field === 'nextTimes' || field === 'replayed' ? undefined : value;
}

function check(condition: boolean, rule: string, { number, effects, answeredTry }: Call, detail = ''): void {
  if (condition) return;
  const tries = effects.map(({ by }) => `${by.method} from ${by.peer}`).join(', ');
  const answer = answeredTry && `${answeredTry.method} from ${answeredTry.peer}`;
  throw new Violation(rule, `call ${number}, with effects of [${tries}] and the response to ${answer}. ${detail}`);
}
