import { callUnary, knownFieldsMetadata } from '@synod/rpc';
import { readQueue, writeSetQueueRequest, type WireQueue } from '@synod/wire';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked, unknownField } from '../convert/checks.js';
import { clientError } from '../errors.js';
import type { Queue, QueueSettings } from '../generated/api-types.js';
import { wholeList } from '../connection/whole-list.js';

/** Manages queue settings and reports job counts. Available as `client.queues`. Calls are retried automatically. */
export class QueuesClient {
  /** @internal Use `client.queues`. */
  constructor(private readonly calls: Calls) {}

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
   * `ifRevision` is set and the queue has a different revision, the call rejects with `aborted`. Below feature level 18,
   * that can follow a change that succeeded, because a retry may see the revision that the first try created.
   */
  async set(
    queue: string,
    settings: QueueSettings,
    { ifRevision, ...options }: CallOptions & { readonly ifRevision?: number } = {},
  ): Promise<number> {
    const request = setQueueRequest(queue, settings, ifRevision);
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
  async pause(
    queue: string,
    { reason = '', forMs, ...options }: CallOptions & { readonly reason?: string; readonly forMs?: number } = {},
  ): Promise<void> {
    if ('for' in options) throw unknownField('PauseQueueRequest', 'for');
    checked('PauseQueueRequest', { forMs });
    const request = { queue, reason, ...(forMs !== undefined && { forMs }) };
    await this.calls.write(({ queues }, once) => callUnary(queues, 'pauseQueue', request, once), options);
  }

  /** Ends a queue's manual pause and its timed pause. */
  async resume(queue: string, options: CallOptions = {}): Promise<void> {
    await this.calls.write(({ queues }, once) => callUnary(queues, 'resumeQueue', { queue }, once), options);
  }

  /** Removes a queue's settings and resumes it. Its jobs are kept. */
  async reset(queue: string, options: CallOptions = {}): Promise<void> {
    await this.calls.write(({ queues }, once) => callUnary(queues, 'resetQueue', { queue }, once), options);
  }

  /**
   * Retries a queue's failed and expired jobs in the order in which they finished, at most 1,000 per call.
   * `needOwnRetry` counts the jobs that were left out because of their durable steps or called jobs: `retry` each.
   * `filesExpired` counts the jobs that were left out because their files have expired, if there are any.
   * `duplicates` counts those that were left out because an unfinished job has their unique key.
   * `moreInHistory` is set if older failed or expired jobs have moved to the history. A redrive doesn't reach them, but
   * a bulk retry of the queue does.
   */
  async redrive(
    queue: string,
    { limit = 0, ...options }: CallOptions & { readonly limit?: number } = {},
  ): Promise<{
    readonly redriven: number;
    readonly more: boolean;
    readonly filesExpired?: number;
    readonly needOwnRetry?: number;
    readonly duplicates?: number;
    readonly moreInHistory?: boolean;
  }> {
    const { redriven, more, filesExpired, duplicates, needOwnRetry, moreInHistory } = await this.calls.change(
      ({ queues }, once) => callUnary(queues, 'redriveQueue', { queue, limit }, once),
      options,
    );
    return {
      redriven,
      more,
      ...(filesExpired !== undefined && { filesExpired }),
      ...(needOwnRetry !== undefined && { needOwnRetry }),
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
