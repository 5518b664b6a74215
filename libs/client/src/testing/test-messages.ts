import { JOURNAL_VALUE_MAX_BYTES, services, type WireJobSpec } from '@synod/wire';
import { invalid } from '../convert/checks.js';
import { clientError, type SynodClientError } from '../errors.js';
import type { SendResult } from '../generated/api-types.js';
import type { OutgoingMessage, Recipient } from '../jobs/messages.js';
import { dataToUpload, tooLargeForSecretJob } from '../stored-values/large-messages.js';
import { unlessThrown } from '../values/text-of.js';
import { clusterRules } from './cluster-rules.js';
import { appendMessage, messagesToPassOn } from './journals/test-mailbox.js';
import { readRequest } from './read-request.js';
import { receivedSpec } from './received-spec.js';
import type { ReservedKeys } from './reserved-keys.js';
import { hasFinished, hasStarted, type TestJob } from './test-job.js';
import type { TestKeys } from './test-keys.js';

/** What sending needs from the store of jobs. */
export interface MessageJobs {
  readonly keys: TestKeys;
  readonly reservedKeys: ReservedKeys;
  find(jobId: string): TestJob;
  /** Returns the unfinished jobs that have the spec's queue and unique key. */
  withKeyOf(spec: WireJobSpec): readonly TestJob[];
  add(spec: WireJobSpec): TestJob;
  begin(jobId: string): void;
  resumeIfDue(found: TestJob): void;
}

/** Delivers a test client's messages to their jobs, by the rules of a cluster. */
export class TestMessages {
  constructor(private readonly jobs: MessageJobs) {}

  /** @throws SynodClientError */
  send(to: Recipient, message: OutgoingMessage): SendResult {
    const { topic, data, idempotencyKey } = message;
    const { SendMessage } = services.JobService.service;
    const request = { ...to, ...message, data: dataToUpload(to, message) ? '' : data };
    const command = readRequest(SendMessage, request, clusterRules.sendMessageFromWire);
    const content = [command.jobId, command.job?.queue, command.job?.uniqueKey, topic, data];
    const sent = this.jobs.keys.answerTo<SendResult>(idempotencyKey, content);
    if (sent !== undefined) return { ...sent, replayed: true };
    if ('spec' in to && to.spec.handler?.secretPayload) checkSecretData(data);
    const { found, created } = this.jobFor(to);
    const { jobId } = found.job;
    if (hasFinished(found)) throw undeliverable(`job ${jobId} has finished`);
    if (!canReceive(found.spec) || found.children)
      throw undeliverable(`job ${jobId} has no handler that can receive it`);
    if (found.spec.handler?.secretPayload) checkSecretData(data);
    appendMessage(found, message, 'spec' in to);
    if ('spec' in to) this.jobs.reservedKeys.reserve(receivedSpec(to.spec), found);
    const result = { jobId, created, replayed: false };
    this.jobs.keys.remember(idempotencyKey, content, result);
    if (created) this.jobs.begin(jobId);
    else this.jobs.resumeIfDue(found);
    return result;
  }

  /** Moves the unread messages for a job's unique key to that key's next job, just before the job succeeds. */
  passOn(found: TestJob): void {
    const { spec, journal, job } = found;
    const passed = messagesToPassOn(found);
    if (passed.length === 0 || job.cancelRequested) return;
    const withKey = this.jobs.withKeyOf(spec);
    const others = withKey.filter((other) => other !== found && !other.job.cancelRequested);
    const existing = others.find(hasStarted) ?? others[0];
    if (existing === undefined && this.jobs.reservedKeys.holderOf(spec) !== undefined) return;
    if (existing !== undefined && !canTakeOver(existing.spec, spec)) return;
    const { runAtMs: _runAtMs, expiresAtMs: _expiresAtMs, ...options } = spec;
    const next = existing ?? this.jobs.add({ ...options, ...(journal.submitted && { handler: journal.submitted }) });
    const isNextOlder = existing !== undefined && withKey.indexOf(existing) < withKey.indexOf(found);
    if (isNextOlder) next.journal.mailbox.push(...passed);
    else next.journal.mailbox.unshift(...passed);
    journal.mailbox = journal.mailbox.filter(({ byKey }) => !byKey);
    journal.passedOn = { jobId: next.job.jobId, count: passed.length };
    this.jobs.resumeIfDue(next);
  }

  /** Finds the recipient's job, or creates it. */
  private jobFor(to: Recipient): { readonly found: TestJob; readonly created: boolean } {
    if ('jobId' in to) return { found: this.jobs.find(to.jobId), created: false };
    const spec = receivedSpec(to.spec);
    const holders = this.jobs.withKeyOf(spec).filter(({ job }) => !job.cancelRequested);
    const found = this.jobs.reservedKeys.holderOf(spec) ?? holders.findLast(hasStarted) ?? holders[0];
    if (found === undefined) return { found: this.jobs.add(spec), created: true };
    if (found.spec.handler?.handler === spec.handler?.handler) return { found, created: false };
    throw undeliverable(`job ${found.job.jobId} has the unique key, but another handler`);
  }
}

function checkSecretData(data: string): void {
  const sizeBytes = Buffer.byteLength(data);
  if (sizeBytes > JOURNAL_VALUE_MAX_BYTES) throw tooLargeForSecretJob(sizeBytes);
}

function canTakeOver(next: WireJobSpec, { handler }: WireJobSpec): boolean {
  const revealsSecrets = handler?.secretPayload && !next.handler?.secretPayload;
  return canReceive(next) && next.handler?.handler === handler?.handler && !revealsSecrets;
}

function canReceive({ handler, array, mode }: WireJobSpec): boolean {
  return Boolean(handler) && !array && mode !== 'EXECUTION_MODE_AT_MOST_ONCE';
}

/**
 * Checks the data of a signal.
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
