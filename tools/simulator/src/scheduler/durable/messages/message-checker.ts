import type { JobEvent } from '@synod/jobs';
import { expectThat } from '../../../common/violation.js';
import type { ObservedEntry } from '../../../checkers/observed-entry.js';
import type { CountEvent } from '../../../common/counts.js';

const RULES = {
  order: 'each message is received once, in its sender’s order',
  lost: 'no acknowledged message is lost',
  replay: 'two runs of a step with the same key have received the same messages',
  succeeds: 'a consumer ends only by succeeding',
} as const;

/** Each sender numbers its messages to an account from 1, and sends the next only after an acknowledgement. */
export interface NumberedMessage {
  readonly sender: string;
  readonly number: number;
}

/** Checks messages as a system behind the consumers would see them, which knows a repeated step by its key. */
export class MessageChecker {
  /** The account of each consumer, by job id. */
  private readonly accounts = new Map<string, string>();
  /** For each account, the id of its job that has started and has not finished. */
  private readonly holders = new Map<string, string>();
  /** The messages that each step has handled, as JSON text, by the step's key. */
  private readonly batches = new Map<string, string>();
  /** The highest numbers so far, by `streamOf`. */
  private readonly lastHandled = new Map<string, number>();
  private readonly lastAcknowledged = new Map<string, number>();

  constructor(
    private readonly handlerName: string,
    private readonly count: CountEvent,
  ) {}

  get jobIds(): readonly string[] {
    return [...this.accounts.keys()];
  }

  acknowledged(account: string, { sender, number }: NumberedMessage): void {
    this.lastAcknowledged.set(streamOf(account, sender), number);
  }

  handled(jobId: string, stepKey: string, messages: readonly NumberedMessage[]): void {
    const batch = JSON.stringify(messages);
    const earlier = this.batches.get(stepKey);
    if (earlier !== undefined) {
      expectThat(batch === earlier, RULES.replay, `${jobId} got ${batch} after ${earlier}`);
      return;
    }
    this.batches.set(stepKey, batch);
    if (messages.length > 1) this.count('messagesReceivedInBatch');
    for (const { sender, number } of messages) {
      const stream = streamOf(this.accounts.get(jobId) as string, sender);
      const last = this.lastHandled.get(stream) ?? 0;
      expectThat(number === last + 1, RULES.order, `${jobId} got ${number} after ${last} ${stream}`);
      this.lastHandled.set(stream, number);
    }
  }

  /** Call this once all consumers have finished. */
  checkNoneIsLost(): void {
    for (const [stream, sent] of this.lastAcknowledged) {
      const handled = this.lastHandled.get(stream) ?? 0;
      expectThat(handled >= sent, RULES.lost, `${handled} of ${sent} ${stream}`);
    }
  }

  learn(entry: ObservedEntry): void {
    for (const event of entry.events) {
      if (!('jobId' in event)) continue;
      const { task, uniqueKey } = entry.specOf(event.jobId);
      if (task.kind === 'handler' && task.handler === this.handlerName) this.follow(uniqueKey as string, event);
    }
    this.countLateMessages(entry);
  }

  private follow(account: string, event: Extract<JobEvent, { jobId: string }>): void {
    const { jobId } = event;
    const holder = this.holders.get(account);
    switch (event.type) {
      case 'jobSubmitted':
        this.accounts.set(jobId, account);
        if (holder !== undefined) this.count('consumerPendingBesideHolder');
        return;
      case 'attemptAssigned':
        this.holders.set(account, jobId);
        return;
      case 'jobWaits':
        return this.count(`suspended ${event.reason}`);
      case 'attemptFinished':
        return expectThat(event.end.outcome !== 'failed', RULES.succeeds, `${jobId}: ${event.end.message}`);
      case 'jobFinished':
        expectThat(event.state === 'succeeded', RULES.succeeds, `${jobId} is ${event.state}`);
        this.holders.delete(account);
        return;
      default:
        return;
    }
  }

  /** Counts the consumers that still hold their key after they have reported success. */
  private countLateMessages({ accepted }: ObservedEntry): void {
    for (const { body, reply } of accepted) {
      if (body.type !== 'reportAttempts' || reply.type !== 'attemptsReported') continue;
      for (const [position, { jobId, end }] of body.reports.entries()) {
        if (end?.outcome !== 'succeeded' || reply.outcomes[position] !== 'applied') continue;
        if ([...this.holders.values()].includes(jobId)) this.count('resumedForLateMessage');
      }
    }
  }
}

function streamOf(account: string, sender: string): string {
  return `from ${sender} to ${account}`;
}
