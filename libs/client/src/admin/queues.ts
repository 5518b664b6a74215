import { callUnary, knownFieldsMetadata } from '@synod/rpc';
import { readQueue, writeSetQueueRequest, type WireQueue } from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { QUEUE_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked } from '../convert/checks.js';
import { clientError } from '../errors.js';
import type { KeyLimits, Queue, QueueKey, QueueSettings } from '../generated/api-types.js';
import { wholeList } from '../connection/whole-list.js';
import { KeyCalls, type KeyRpcs } from './key-calls.js';
import { pauseFields, type PauseOptions } from './pause-fields.js';
import type { KeysOptions, QueueKeys } from './queue-keys.js';

const KEY_RPCS: KeyRpcs = {
  list: ({ queues }, queue, fields, once) => callUnary(queues, 'listQueueKeys', { queue, ...fields }, once),
  get: ({ queues }, queue, fields, once) => callUnary(queues, 'getQueueKey', { queue, ...fields }, once),
  set: ({ queues }, queue, fields, once) => callUnary(queues, 'setQueueKey', { queue, ...fields }, once),
  pause: ({ queues }, queue, fields, once) => callUnary(queues, 'pauseQueueKey', { queue, ...fields }, once),
  resume: ({ queues }, queue, fields, once) => callUnary(queues, 'resumeQueueKey', { queue, ...fields }, once),
  reset: ({ queues }, queue, fields, once) => callUnary(queues, 'resetQueueKey', { queue, ...fields }, once),
};

/** Manages queue settings and reports job counts. Available as `client.queues`. Calls are retried automatically. */
export class QueuesClient {
  static {
    rejectBadArguments(this.prototype, QUEUE_CALLS satisfies MethodRules<QueuesClient>);
  }

  private readonly keyCalls: KeyCalls;

  /** @internal Use `client.queues`. */
  constructor(private readonly calls: Calls) {
    this.keyCalls = new KeyCalls(calls, KEY_RPCS);
  }

  /** Lists the queues that have jobs or settings, sorted by name. */
  async list(options: CallOptions = {}): Promise<readonly Queue[]> {
    const pages = await wholeList((page) =>
      this.calls.withFailover(({ queues }, once) => callUnary(queues, 'listQueues', page, once), options),
    );
    return pages.flatMap(({ queues }) => queues.map(queueFromWire));
  }

  /**
   * Returns a queue.
   * @throws SynodClientError `notFound` if the queue has no jobs and no settings
   */
  async get(queue: string, options: CallOptions = {}): Promise<Queue> {
    const response = await this.calls.withFailover(
      ({ queues }, once) => callUnary(queues, 'getQueue', { queue }, once),
      options,
    );
    return queueFromWire(response.queue);
  }

  /**
   * Replaces all of a queue's settings, and resolves with the queue's new revision. A paused queue stays paused. If
   * `ifRevision` is set and the queue has a different revision, the call rejects with `aborted`.
   */
  async set(
    queue: string,
    settings: QueueSettings,
    options: CallOptions & { readonly ifRevision?: number } = {},
  ): Promise<number> {
    const request = setQueueRequest(queue, settings, options.ifRevision);
    const { revision } = await this.calls.change(
      ({ queues }, once) =>
        callUnary(queues, 'setQueue', request, { ...once, metadata: knownFieldsMetadata('QueueSettings') }),
      options,
    );
    return Number(revision);
  }

  /**
   * Pauses a queue, so that none of its jobs start. Running attempts continue. With `forMs`, the pause ends by itself.
   * Such a timed pause never ends a manual one, and never shortens another, except that `forMs: 0` ends that one.
   */
  async pause(queue: string, options: PauseOptions = {}): Promise<void> {
    const request = { queue, ...pauseFields(options) };
    await this.calls.write(({ queues }, once) => callUnary(queues, 'pauseQueue', request, once), options);
  }

  /** Ends a queue's manual pause and its timed pause. */
  async resume(queue: string, options: CallOptions = {}): Promise<void> {
    await this.calls.write(({ queues }, once) => callUnary(queues, 'resumeQueue', { queue }, once), options);
  }

  /**
   * Removes a queue's settings and resumes it. Its jobs are kept.
   * @throws SynodClientError `failedPrecondition` while one of its limit keys has its own limits or is paused
   */
  async reset(queue: string, options: CallOptions = {}): Promise<void> {
    await this.calls.write(({ queues }, once) => callUnary(queues, 'resetQueue', { queue }, once), options);
  }

  /** Lists a queue's limit keys with the largest backlogs, and all that have their own limits or are paused. */
  async keys(queue: string, options: KeysOptions = {}): Promise<QueueKeys> {
    return this.keyCalls.list(queue, options);
  }

  /**
   * Returns one limit key of a queue, even if the key has neither jobs nor settings. `partial` is true if there were
   * too many jobs to count.
   */
  async getKey(
    queue: string,
    key: string,
    options: CallOptions = {},
  ): Promise<QueueKey & { readonly partial: boolean }> {
    return this.keyCalls.get(queue, key, options);
  }

  /**
   * Replaces all limits of one limit key, and resolves with the key's new revision. They may be higher or lower than
   * the queue's limits for each key. A paused key stays paused.
   * @throws SynodClientError `aborted` if `ifRevision` is set and the key has a different revision, and
   * `failedPrecondition` if the queue has no `maxRunningPerKey`
   */
  async setKey(
    queue: string,
    key: string,
    limits: KeyLimits,
    options: CallOptions & { readonly ifRevision?: number } = {},
  ): Promise<number> {
    return this.keyCalls.set(queue, key, limits, options);
  }

  /**
   * Pauses one limit key, as {@link pause} does a queue. The jobs of other keys are not held up.
   * @throws SynodClientError `failedPrecondition`, as for {@link setKey}
   */
  async pauseKey(queue: string, key: string, options: PauseOptions = {}): Promise<void> {
    return this.keyCalls.pause(queue, key, options);
  }

  /** Ends a limit key's manual pause and its timed pause. */
  async resumeKey(queue: string, key: string, options: CallOptions = {}): Promise<void> {
    return this.keyCalls.resume(queue, key, options);
  }

  /** Removes a limit key's own limits and resumes it. Its jobs are kept. */
  async resetKey(queue: string, key: string, options: CallOptions = {}): Promise<void> {
    return this.keyCalls.reset(queue, key, options);
  }

  /**
   * Retries a queue's failed and expired jobs in the order in which they finished, at most 1,000 per call.
   * `needOwnRetry` counts the jobs that were left out because each needs a `retry` of its own. Of those, `progressLost`
   * had no room to remember how far a nested workflow got, and `valuesExpired` need a stored value that has expired. The
   * others were left out because of their durable steps or called jobs.
   * `filesExpired` counts the jobs that were left out because their files have expired, if there are any.
   * `duplicates` counts those that were left out because another job has or reserves their unique key.
   * `moreInHistory` is set if older failed or expired jobs have moved to the history. A redrive doesn't reach them, but
   * a bulk retry of the queue does.
   */
  async redrive(
    queue: string,
    options: CallOptions & { readonly limit?: number } = {},
  ): Promise<{
    readonly redriven: number;
    readonly more: boolean;
    readonly filesExpired?: number;
    readonly needOwnRetry?: number;
    readonly progressLost?: number;
    readonly valuesExpired?: number;
    readonly duplicates?: number;
    readonly moreInHistory?: boolean;
  }> {
    const { limit = 0 } = options;
    const { redriven, more, filesExpired, duplicates, needOwnRetry, progressLost, valuesExpired, moreInHistory } =
      await this.calls.change(({ queues }, once) => callUnary(queues, 'redriveQueue', { queue, limit }, once), options);
    return {
      redriven,
      more,
      ...(filesExpired !== undefined && { filesExpired }),
      ...(needOwnRetry !== undefined && { needOwnRetry }),
      ...(progressLost !== undefined && { progressLost }),
      ...(valuesExpired !== undefined && { valuesExpired }),
      ...(duplicates !== undefined && { duplicates }),
      ...(moreInHistory !== undefined && { moreInHistory }),
    };
  }
}

function queueFromWire(wire: WireQueue | null): Queue {
  if (!wire) throw clientError('internal', 'the coordinator answered without a queue: is it of a newer version?');
  const { settings = {}, ...queue } = readQueue(wire);
  return { ...queue, settings };
}

/**
 * Builds the request that sets a queue. @throws SynodClientError `invalidArgument`
 * @internal
 */
export function setQueueRequest(queue: string, settings: QueueSettings, ifRevision?: number) {
  return writeSetQueueRequest({ queue, settings: checked('QueueSettings', settings), ifRevision });
}
