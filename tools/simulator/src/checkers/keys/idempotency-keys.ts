import { LASTING_KEYS_LEVEL } from '@synod/jobs';
import type { Command, CommandReply, JobEvent, JobsOptions } from '@synod/jobs';
import { expectThat } from '../../common/violation.js';
import type { LogChecker } from '../log-checker.js';
import type { ObservedCommand, ObservedEntry } from '../observed-entry.js';

const SAME_ANSWER = "a user's idempotency key gives its first answer for its whole lifetime";
const KNOWN_IS_ANSWERED = 'a known idempotency key is never refused for lack of room';
const GENERATED_IS_ACCEPTED = 'a generated idempotency key is never refused for lack of room';
const BOUNDED = "users' idempotency keys stay within their room";
const SHARED = "no queue takes all room for users' idempotency keys";

/** One use of a key by a command. A backfill has one for each of its times. */
interface KeyUse {
  /** The key, together with whatever it is limited to, such as a schedule. */
  readonly id: string;
  /** The jobs with which the command was answered. Undefined if the command has had no effect. */
  readonly answer: string | undefined;
  /** Whether the cluster has taken the command for a repetition. */
  readonly isRepeat: boolean;
  readonly lifetimeMs?: number | undefined;
  /** Undefined if the command doesn't name the queue. */
  readonly queue?: string | undefined;
}

interface HeldKey extends KeyUse {
  readonly untilMs: number;
}

/** Uses only commands and replies to work out which users' keys the cluster must still remember. */
export class IdempotencyKeyChecker implements LogChecker {
  private readonly held = new Map<string, HeldKey>();

  constructor(private readonly options: JobsOptions) {}

  learnCommand({ body, reply, events, timeMs }: ObservedCommand, { levelBefore }: ObservedEntry): void {
    if (levelBefore < LASTING_KEYS_LEVEL) return;
    for (const { id, untilMs } of this.held.values()) if (untilMs <= timeMs) this.held.delete(id);
    this.follow(body, reply, usersKeysOf(body, reply, events), timeMs);
  }

  private follow(command: Command, reply: CommandReply, uses: readonly KeyUse[], timeMs: number): void {
    if (reply.type === 'refused' && reply.refusal.code === 'idempotencyKeysFull') {
      expectThat(uses.length > 0, GENERATED_IS_ACCEPTED, () => command.type);
      const hasNewKey = uses.some(({ id }) => !this.held.has(id));
      expectThat(hasNewKey, KNOWN_IS_ANSWERED, () => command.type);
    }
    for (const use of uses) {
      if (use.answer === undefined) continue;
      const first = this.held.get(use.id);
      if (first !== undefined) {
        const isSame = use.isRepeat && use.answer === first.answer;
        expectThat(isSame, SAME_ANSWER, () => `${use.id}: ${first.answer}, and then ${use.answer}`);
      } else if (!use.isRepeat) {
        this.hold(use, timeMs);
      }
    }
  }

  private hold(use: KeyUse, timeMs: number): void {
    const { idempotencyKeyLifetimeMs, maxUserKeys } = this.options;
    this.held.set(use.id, { ...use, untilMs: timeMs + (use.lifetimeMs ?? idempotencyKeyLifetimeMs) });
    expectThat(this.held.size <= maxUserKeys, BOUNDED, () => `${this.held.size} keys`);
    const ofQueue = [...this.held.values()].filter(({ queue }) => queue !== undefined && queue === use.queue);
    expectThat(ofQueue.length < Math.max(2, maxUserKeys), SHARED, () => `${use.queue} has ${ofQueue.length} keys`);
  }
}

function usersKeysOf(command: Command, reply: CommandReply, events: readonly JobEvent[]): readonly KeyUse[] {
  if (command.type === 'submitJobs' && isUsersKey(command.idempotencyKey)) {
    const { idempotencyKey: id, idempotencyKeyLifetimeMs: lifetimeMs, specs } = command;
    const done = reply.type === 'jobsSubmitted' ? reply : undefined;
    return [{ id, lifetimeMs, queue: specs[0]?.queue, answer: done?.jobIds.join(), isRepeat: done?.replayed === true }];
  }
  if (command.type === 'sendMessage' && isUsersKey(command.idempotencyKey)) {
    const { idempotencyKey: id, idempotencyKeyLifetimeMs: lifetimeMs } = command;
    const done = reply.type === 'messageSent' ? reply : undefined;
    return [{ id, lifetimeMs, answer: done?.jobId, isRepeat: done?.replayed === true }];
  }
  if (command.type === 'triggerSchedule' && isUsersKey(command.idempotencyKey)) {
    const done = reply.type === 'scheduleTriggered' ? reply : undefined;
    const id = JSON.stringify([command.scheduleId, command.idempotencyKey]);
    return [{ id, answer: done?.jobId, isRepeat: done?.replayed === true }];
  }
  if (command.type === 'signalHandler' && command.hasUserKey) {
    const outcome = reply.type === 'jobSignalled' ? reply.outcome : '';
    const id = JSON.stringify([command.jobId, command.part, command.key]);
    const isAccepted = ['delivered', 'kept', 'repeated'].includes(outcome);
    return [{ id, answer: isAccepted ? command.jobId : undefined, isRepeat: outcome === 'repeated' }];
  }
  if (command.type === 'backfillSchedule' && isUsersKey(command.key?.idempotencyKey)) {
    const { key, scheduleId, dates, nominalMs } = command;
    const jobIds = reply.type === 'scheduleBackfilled' ? reply.jobIds : undefined;
    return nominalMs.map((time, index) => ({
      id: JSON.stringify([key?.scheduleId, key?.idempotencyKey, scheduleId, dates?.[index], time]),
      answer: jobIds?.[index] || undefined,
      isRepeat: !events.some((event) => event.type === 'jobSubmitted' && event.jobId === jobIds?.[index]),
    }));
  }
  return [];
}

function isUsersKey(key = ''): boolean {
  return key !== '' && !key.startsWith('synod-auto-');
}
