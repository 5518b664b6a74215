import { Readable } from 'node:stream';
import type { Timers } from '@synod/base';
import type { ValueRef } from '@synod/jobs';
import { ConcurrencyLimiter } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { leaderWaitMs } from '../../api/rpc-context.js';
import { overloaded } from '../../kernel/commands/command-gateway.js';
import type { ValueUploads } from './value-uploads.js';

const MAX_RUNNING = 32;
/** Enough for a full mailbox of messages of 64 KiB. More is refused as overload. */
const MAX_PENDING_BYTES = 64 * 1024 * 1024;

/**
 * Stores values that have arrived inside a request, such as a message's data. A burst of them waits here, because each
 * request that is refused and repeated costs another log entry.
 */
export class BufferedUploads {
  private readonly places = new ConcurrencyLimiter(MAX_RUNNING);
  private pendingBytes = 0;

  constructor(
    private readonly uploads: ValueUploads,
    private readonly timers: Timers,
  ) {}

  async store(bytes: Uint8Array, call: CallContext): Promise<ValueRef> {
    if (this.pendingBytes + bytes.length > MAX_PENDING_BYTES) throw overloaded();
    this.pendingBytes += bytes.length;
    const atMostMs = leaderWaitMs(call.remainingMs);
    const leave = await this.places.enter({ timers: this.timers, atMostMs, signal: call.signal });
    try {
      if (leave === undefined) throw overloaded();
      return await this.uploads.receive({ sizeBytes: bytes.length, chunks: Readable.from([bytes]) }, call);
    } finally {
      leave?.();
      this.pendingBytes -= bytes.length;
    }
  }
}
