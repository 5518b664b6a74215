import type { Message } from '@synod/client';
import type { WireJobSpecInput } from '@synod/wire';
import type { ObservedEntry } from '../../../checkers/observed-entry.js';
import type { CountEvent } from '../../../common/counts.js';
import { decodePayload, encodePayload } from '../program.js';
import type { DurableContext, Program, ProgramHost, ProgramUsers } from '../program.js';
import { DURABLE_QUEUE, jobSettings } from '../scripts.js';
import { MessageChecker } from './message-checker.js';
import type { NumberedMessage } from './message-checker.js';

const ACCOUNTS = ['account-1', 'account-2'];
const SENDERS = ['shop', 'bank'];
const TOPICS = ['credit', 'debit'];
const BATCHES_PER_ROUND = 2;
const BATCH_SIZE = 3;
const IDLE_MS = 300;
const WORK_MS = 100;
/** How long an idle consumer takes to end. Messages that arrive in this time must not be lost. */
const CLOSING_MS = 300;
const MAX_PAUSE_MS = 5_000;
const RESEND_MS = 300;

/** Waits for the next messages of a consumer. It resolves with none if the consumer is idle. */
type Receive = (context: DurableContext, name: string) => Promise<readonly Message[]>;

const receiveBatch: Receive = (context, name) => context.receive(name, { max: BATCH_SIZE, timeoutMs: IDLE_MS });

export const selectOne: Receive = async (context, name) => {
  const selected = await context.select(name, { topics: TOPICS, timeoutMs: IDLE_MS });
  return selected.kind === 'message' ? [selected.message] : [];
};

/** For each account, a job with a unique key handles numbered messages in batches, restarts, and ends when it is idle. */
export class Consumers implements Program {
  readonly handlerName = 'consumer';
  readonly isOfferedByAllWorkers = false;
  private readonly checker: MessageChecker;

  constructor(
    private readonly count: CountEvent,
    private readonly receive = receiveBatch,
  ) {
    this.checker = new MessageChecker(this.handlerName, count);
  }

  async handle(context: DurableContext, { wait, checked }: ProgramHost): Promise<void> {
    const { round } = decodePayload(context.payload) as { round: number };
    if (round > 1) this.count('restartedWithNewPayload');
    for (let batch = 0; batch < BATCHES_PER_ROUND; batch += 1) {
      const received = await this.receive(context, `batch-${batch}`);
      if (received.length === 0) return wait(CLOSING_MS);
      const messages = received.map(({ data }) => data as NumberedMessage);
      await context.step(`handle-${batch}`, async ({ key }) => {
        checked(() => this.checker.handled(context.jobId, key, messages));
        await wait(WORK_MS);
      });
    }
    await context.restart(encodePayload({ round: round + 1 }));
  }

  learn(entry: ObservedEntry): void {
    this.checker.learn(entry);
  }

  async use(users: ProgramUsers): Promise<void> {
    await Promise.all(ACCOUNTS.flatMap((account) => SENDERS.map((sender) => this.keepSending(users, account, sender))));
  }

  async finish({ untilFinished }: ProgramUsers): Promise<void> {
    await untilFinished(this.checker.jobIds);
    this.checker.checkNoneIsLost();
  }

  private async keepSending(users: ProgramUsers, account: string, sender: string): Promise<void> {
    const { api, random, wait, isStopped } = users;
    for (let number = 1; !isStopped(); number += 1) {
      await this.send(users, account, { sender, number });
      // A submission gives the key a pending job beside its started one.
      if (random.chance(0.1)) await api.call('SubmitJobs', { specs: [this.spec(account)] });
      if (random.chance(0.4)) await wait(random.between(0, MAX_PAUSE_MS));
    }
  }

  /** Sends a message until it is acknowledged or the faults have ended. Some answers are ignored, as if they were lost. */
  private async send(users: ProgramUsers, account: string, message: NumberedMessage): Promise<void> {
    const { api, random, wait, isStopped } = users;
    const request = {
      spec: this.spec(account),
      topic: random.pick(TOPICS),
      data: JSON.stringify(message),
      idempotencyKey: `${account}-${message.sender}-${message.number}`,
    };
    while (!isStopped()) {
      const response = await api.call('SendMessage', request);
      if (response !== undefined) {
        this.checker.acknowledged(account, message);
        if (response.replayed) this.count('resentMessageReplayed');
        if (random.chance(0.9)) return;
      }
      await wait(RESEND_MS);
    }
  }

  private spec(account: string): WireJobSpecInput {
    return {
      handler: { handler: this.handlerName, payload: encodePayload({ round: 1 }) },
      queue: DURABLE_QUEUE,
      uniqueKey: account,
      waitForWorker: true,
      ...jobSettings({ maxAttempts: 1 }),
    };
  }
}
