import { JOURNAL_VALUE_MAX_BYTES, type WireJobSpec } from '@synod/wire';
import { invalid } from '../convert/checks.js';
import { clientError, type SynodClientError } from '../errors.js';
import type { SendResult } from '../generated/api-types.js';
import type { OutgoingMessage, Recipient } from '../messages.js';
import { unlessThrown } from '../values/text-of.js';
import { appendMessage } from './journals/test-mailbox.js';
import { receivedSpec } from './received-spec.js';
import { hasFinished, hasStarted, type TestJob } from './test-job.js';

/** What sending needs from the store of jobs. */
export interface MessageJobs {
  find(jobId: string): TestJob;
  /** Returns the unfinished jobs that have the spec's queue and unique key. */
  withKeyOf(spec: WireJobSpec): readonly TestJob[];
  add(spec: WireJobSpec): TestJob;
  begin(jobId: string): void;
  resumeIfDue(found: TestJob): void;
}

/** Delivers a test client's messages to their jobs, by the rules of a cluster. */
export class TestMessages {
  private readonly sentByKey = new Map<string, { readonly content: string; readonly result: SendResult }>();

  constructor(private readonly jobs: MessageJobs) {}

  /** @throws SynodClientError */
  send(to: Recipient, message: OutgoingMessage): SendResult {
    const { topic, data, idempotencyKey } = message;
    checkData(data);
    const address = 'jobId' in to ? to.jobId : [to.spec.queue, to.spec.uniqueKey];
    const content = JSON.stringify([address, topic, data]);
    const sent = this.sentByKey.get(idempotencyKey);
    if (sent?.content === content) return { ...sent.result, replayed: true };
    if (sent !== undefined) {
      const problem = `the idempotency key ${idempotencyKey} was used for another message: choose a new key`;
      throw clientError('failedPrecondition', problem, { reason: 'IDEMPOTENCY_KEY_REUSED' });
    }
    const { found, created } = this.jobFor(to);
    const { jobId } = found.job;
    if (hasFinished(found)) throw undeliverable(`job ${jobId} has finished`);
    if (!canReceive(found.spec) || found.children)
      throw undeliverable(`job ${jobId} has no handler that can receive it`);
    appendMessage(found, message);
    const result = { jobId, created, replayed: false };
    this.sentByKey.set(idempotencyKey, { content, result });
    if (created) this.jobs.begin(jobId);
    else this.jobs.resumeIfDue(found);
    return result;
  }

  /** Finds the recipient's job, or creates it. */
  private jobFor(to: Recipient): { readonly found: TestJob; readonly created: boolean } {
    if ('jobId' in to) return { found: this.jobs.find(to.jobId), created: false };
    const spec = receivedSpec(to.spec);
    if (!canReceive(spec)) throw invalid('to', "can't receive messages as an array, or in the mode atMostOnce");
    const holders = this.jobs.withKeyOf(spec).filter(({ job }) => !job.cancelRequested);
    const found = holders.find(hasStarted) ?? holders[0];
    if (found === undefined) return { found: this.jobs.add(spec), created: true };
    if (found.spec.handler?.handler === spec.handler?.handler) return { found, created: false };
    throw undeliverable(`job ${found.job.jobId} has the unique key, but another handler`);
  }
}

function canReceive({ handler, array, mode }: WireJobSpec): boolean {
  return Boolean(handler) && !array && mode !== 'EXECUTION_MODE_AT_MOST_ONCE';
}

/**
 * Checks the data of a message or a signal.
 * @throws SynodClientError `invalidArgument`
 */
export function checkData(data: string): void {
  const isJson = data === '' || unlessThrown((): unknown => JSON.parse(data)) !== undefined;
  if (!isJson || Buffer.byteLength(data) > JOURNAL_VALUE_MAX_BYTES) {
    throw invalid('data', `must be JSON of at most ${JOURNAL_VALUE_MAX_BYTES} bytes`);
  }
}

function undeliverable(why: string): SynodClientError {
  return clientError('failedPrecondition', `the message can't be delivered: ${why}`, {
    reason: 'MESSAGE_UNDELIVERABLE',
  });
}
