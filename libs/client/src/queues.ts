import { callUnary } from '@synod/rpc';
import { readQueue, writeSetQueueRequest, type WireQueue } from '@synod/wire';
import type { CallOptions, Calls } from './calls.js';
import { checked } from './convert/checks.js';
import { clientError } from './errors.js';
import type { Queue, QueueSettings } from './generated/api-types.js';

/** What is set of queues, and what is in them. Calls are repeated until a coordinator has answered, as all of the client's. */
export class QueuesClient {
  /** @internal Made by the client: `client.queues`. */
  constructor(private readonly calls: Calls) {}

  /** By name: those that have jobs, or of which something is set. */
  async list(options: CallOptions = {}): Promise<readonly Queue[]> {
    const { queues } = await this.calls.withFailover(
      (coordinator, once) => callUnary(coordinator.queues, 'listQueues', {}, once),
      options,
    );
    return queues.map(queueFromWire);
  }

  /** @throws SynodClientError `notFound` */
  async get(queue: string, options: CallOptions = {}): Promise<Queue> {
    const response = await this.calls.withFailover(
      ({ queues }, once) => callUnary(queues, 'getQueue', { queue }, once),
      options,
    );
    return queueFromWire(response.queue);
  }

  /**
   * All that is set of it, but whether it is paused; the new revision. With `ifRevision` it rejects with `aborted` when somebody
   * else changed it meanwhile; so it may also when a repeated call finds its own change.
   */
  async set(
    queue: string,
    settings: QueueSettings,
    { ifRevision, ...options }: CallOptions & { readonly ifRevision?: number } = {},
  ): Promise<number> {
    const request = writeSetQueueRequest({ queue, settings: checked('QueueSettings', settings), ifRevision });
    const { revision } = await this.calls.change(
      ({ queues }, once) => callUnary(queues, 'setQueue', request, once),
      options,
    );
    return Number(revision);
  }

  /** Nothing of it starts any more; what runs goes on. */
  async pause(
    queue: string,
    { reason = '', ...options }: CallOptions & { readonly reason?: string } = {},
  ): Promise<void> {
    await this.calls.withFailover(
      ({ queues }, once) => callUnary(queues, 'pauseQueue', { queue, reason }, once),
      options,
    );
  }

  async resume(queue: string, options: CallOptions = {}): Promise<void> {
    await this.calls.withFailover(({ queues }, once) => callUnary(queues, 'resumeQueue', { queue }, once), options);
  }

  /** Nothing is set of it any more; its jobs stay. */
  async reset(queue: string, options: CallOptions = {}): Promise<void> {
    await this.calls.withFailover(({ queues }, once) => callUnary(queues, 'resetQueue', { queue }, once), options);
  }

  /** Runs failed and expired jobs again, those that ended first, at most 1,000 a call. */
  async redrive(
    queue: string,
    { limit = 0, ...options }: CallOptions & { readonly limit?: number } = {},
  ): Promise<{ readonly redriven: number; readonly more: boolean }> {
    const { redriven, more } = await this.calls.change(
      ({ queues }, once) => callUnary(queues, 'redriveQueue', { queue, limit }, once),
      options,
    );
    return { redriven, more };
  }
}

function queueFromWire(wire: WireQueue | null): Queue {
  if (!wire) throw clientError('internal', 'the coordinator answered without a queue: is it of a newer version?');
  const { settings = {}, ...queue } = readQueue(wire);
  return { ...queue, settings };
}
