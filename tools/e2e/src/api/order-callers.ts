import { defineHandler, SynodClientError, type SynodClient } from '@synod/client';
import { RacingCallers, type Call } from './racing-callers.js';

export const ORDER_QUEUE = 'orders';
export const ORDER_KEYS = Array.from({ length: 1_000 }, (_, index) => `order-${index}`);
export const order = defineHandler<null>('order');

const BATCH_KEYS = 20;
const POLICIES = ['keep', 'replace', 'drop'] as const;
const DAY_MS = 86_400_000;

export function orderJob(uniqueKey: string, onDuplicate: (typeof POLICIES)[number] = 'keep') {
  return order.job(null, { queue: ORDER_QUEUE, uniqueKey, uniqueForMs: DAY_MS, onDuplicate });
}

/** The answers to one submission and one message for each key. The lists are in the order of the keys. */
export interface RoundAnswers {
  readonly submitted: string[];
  /** The id of the job that got the message, or the reason of the refusal. */
  readonly sent: string[];
  /** How many answers said that they had created their job. */
  created: number;
}

/** Many clients that race each other for the same unique keys. */
export class OrderCallers extends RacingCallers {
  /** For each key, one caller submits while another sends. */
  async round(halfway: () => Promise<void>): Promise<RoundAnswers> {
    const answers: RoundAnswers = { submitted: [], sent: [], created: 0 };
    const calls: Call[] = [];
    for (const [index, uniqueKey] of ORDER_KEYS.entries()) {
      // A batch starts amid the messages for its keys, so that both kinds of call create jobs.
      const first = index - BATCH_KEYS / 2;
      if (first % BATCH_KEYS === 0) calls.push((client) => submitBatch(client, first, answers));
      calls.push(async (client) => {
        answers.sent[index] = await send(client, uniqueKey, answers);
      });
    }
    await this.race(calls, halfway);
    return answers;
  }
}

async function submitBatch(client: SynodClient, first: number, answers: RoundAnswers): Promise<void> {
  const keys = ORDER_KEYS.slice(first, first + BATCH_KEYS);
  const results = await client.submitBatch(keys.map((key, index) => orderJob(key, POLICIES[index % POLICIES.length])));
  for (const [index, { jobId, duplicate }] of results.entries()) {
    answers.submitted[first + index] = jobId;
    if (!duplicate) answers.created += 1;
  }
}

async function send(client: SynodClient, uniqueKey: string, answers: RoundAnswers): Promise<string> {
  try {
    const { jobId, created } = await client.send(orderJob(uniqueKey), 'paid', null);
    if (created) answers.created += 1;
    return jobId;
  } catch (error) {
    if (!(error instanceof SynodClientError)) throw error;
    return error.facts.reason ?? error.message;
  }
}
