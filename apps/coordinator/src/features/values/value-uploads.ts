import { createHash } from 'node:crypto';
import type { Hash } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { chargedBytesOf, VALUE_UPLOAD_LIFETIME_MS } from '@synod/jobs';
import type { Command, ValueRef } from '@synod/jobs';
import { invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import { encrypt, encryptBytes } from './encryption.js';
import { findLosses } from './find-losses.js';
import type { StoreAccess } from './store-access.js';
import type { StoreMonitor } from './store-monitor.js';
import type { Pace, Transfers } from './transfers.js';

export interface UploadModules extends Pick<Kernel, 'view' | 'timers' | 'propose'> {
  readonly proposeFor: ProposeFor;
  readonly access: StoreAccess;
  readonly monitor: Pick<StoreMonitor, 'noteWrite'>;
  readonly transfers: Transfers;
}

export interface Upload {
  readonly sizeBytes: number;
  readonly chunks: AsyncIterable<Uint8Array>;
  /** The queue of the attempt that uploads the value. Absent for a client's upload. */
  readonly queue?: string;
}

/** The object that an upload writes. */
interface NewObject {
  readonly store: ValueStore;
  readonly sizeBytes: number;
  /** What the object takes from the budget. */
  readonly reservedBytes: number;
  /** Whether the upload may be refused when the cluster is overloaded. */
  readonly sheddable: boolean;
}

const RENEW_INTERVAL_MS = VALUE_UPLOAD_LIFETIME_MS / 4;
/** How the commands after the first are proposed. The call's deadline doesn't apply, because a transfer may be long. */
const IN_PROGRESS = { sheddable: false, timeoutMs: VALUE_UPLOAD_LIFETIME_MS / 2 };

/** Streams values from callers to the store, and records them in the state (ADR 0091). */
export class ValueUploads {
  constructor(private readonly modules: UploadModules) {}

  /** Resolves once the value is stored, and its uploader may name it. */
  async receive(upload: Upload, call: CallContext): Promise<ValueRef> {
    const { view, access } = this.modules;
    const { sizeBytes, queue } = upload;
    const store = await access.storeForUpload(call);
    const newObject = { store, sizeBytes, reservedBytes: sizeBytes, sheddable: queue === undefined };
    return this.create(newObject, call, async (object, pace) => {
      const hash = createHash('sha256');
      const { chunks, encryptionKey } = encrypt(receivedChunks(upload, hash, pace));
      await this.write(newObject, object, chunks);
      const sha256 = hash.digest('hex');
      const replaces = (await findLosses(store, view.values, [sha256])).get(sha256);
      const command: Command = {
        type: 'commitValue',
        object,
        sha256,
        ...(queue !== undefined && { queue }),
        ...(replaces !== undefined && { replaces }),
        encryptionKey,
      };
      await this.commit(store, command, call);
      return { sha256, sizeBytes };
    });
  }

  /** Like {@link receive}, for small values. They share one object, and so one write and two log entries. */
  async receiveMany(contents: readonly Uint8Array[], call: CallContext, queue?: string): Promise<ValueRef[]> {
    const { view, access } = this.modules;
    const store = await access.storeForUpload(call);
    const values = contents.map((content) => ({
      sha256: createHash('sha256').update(content).digest('hex'),
      sizeBytes: content.length,
      ...encryptBytes(content),
    }));
    const whole = Buffer.concat(values.map(({ bytes }) => bytes));
    const newObject = {
      store,
      sizeBytes: whole.length,
      reservedBytes: chargedBytesOf(values),
      sheddable: queue === undefined,
    };
    await this.create(newObject, call, async (object, pace) => {
      pace.moved(whole.length);
      await this.write(newObject, object, Readable.from([whole]));
      const hashes = values.map(({ sha256 }) => sha256);
      const losses = await findLosses(store, view.values, hashes);
      const committed = values.map(({ sha256, sizeBytes, encryptionKey }) => {
        const replaces = losses.get(sha256);
        return { sha256, sizeBytes, encryptionKey, ...(replaces !== undefined && { replaces }) };
      });
      await this.commit(
        store,
        { type: 'commitValues', object, values: committed, ...(queue !== undefined && { queue }) },
        call,
      );
    });
    return values.map(({ sha256, sizeBytes }) => ({ sha256, sizeBytes }));
  }

  /** Like {@link receiveMany}, for values that arrive one after another in one stream. Returns the name of the whole. */
  async receiveBatch(upload: Upload, sizes: readonly number[], pace: Pace, call: CallContext) {
    const hash = createHash('sha256');
    const whole = await buffer(receivedChunks(upload, hash, pace));
    let end = 0;
    const contents = sizes.map((size) => whole.subarray(end, (end += size)));
    await this.receiveMany(contents, call, upload.queue);
    return { sha256: hash.digest('hex'), sizeBytes: whole.length, isBatch: true };
  }

  /** Reserves an object's name and room while `fill` writes and commits it. Frees both if `fill` fails. */
  private create<Result>(
    { store, sizeBytes, reservedBytes, sheddable }: NewObject,
    call: CallContext,
    fill: (object: string, pace: Pace) => Promise<Result>,
  ): Promise<Result> {
    const { access, transfers, proposeFor } = this.modules;
    return transfers.run('upload', sizeBytes, call, async (pace) => {
      const options = { sheddable, timeoutMs: leaderWaitMs(call.remainingMs) };
      const begun = await proposeFor({ type: 'beginValueUpload', sizeBytes: reservedBytes }, options, call);
      const { object } = expectReply(begun, 'valueUploadBegun');
      await this.refuseIfTaken(store, object);
      const stopRenewing = this.modules.timers.every(RENEW_INTERVAL_MS, () => {
        void this.tryTo({ type: 'renewValueUpload', object });
      });
      try {
        return await fill(object, pace);
      } catch (error) {
        void this.abandon(store, object);
        throw access.describe(error);
      } finally {
        stopRenewing();
      }
    });
  }

  /**
   * A cluster that runs on a copy of the data directories issues the same object names as its original. An upload must
   * then neither overwrite nor delete the other cluster's object.
   */
  private async refuseIfTaken(store: ValueStore, object: string): Promise<void> {
    const { access, propose } = this.modules;
    // A store that fails is reported by the write that follows.
    if (!(await store.has(object).catch(() => false))) return;
    await propose({ type: 'abortValueUpload', object, isTaken: true }, IN_PROGRESS);
    throw access.unavailable(`a copy of this cluster has written ${object}, so the next upload goes to a new folder`);
  }

  private async write({ store, sizeBytes }: NewObject, object: string, chunks: Upload['chunks']): Promise<void> {
    const { monitor } = this.modules;
    try {
      await store.write(object, chunks, sizeBytes);
    } catch (error) {
      if (error instanceof ValueStoreError) monitor.noteWrite(error.message);
      // No commit will name this object, so its deletion needn't wait for a log entry, for which there may be no room.
      void store.delete({ key: object }).catch(() => undefined);
      throw error;
    }
    monitor.noteWrite(undefined);
  }

  private async commit(store: ValueStore, command: Command, call: CallContext): Promise<void> {
    const { access, proposeFor } = this.modules;
    await access.confirm(store);
    expectReply(await proposeFor(command, IN_PROGRESS, call), 'valueCommitted');
  }

  /** Frees the room of an upload that has failed. Only the state knows whether its commit has taken effect. */
  private async abandon(store: ValueStore, object: string): Promise<void> {
    await this.tryTo({ type: 'abortValueUpload', object });
    // If the upload was dropped earlier, the leader's deletion may have come before this coordinator's write.
    if (this.modules.view.values.isGarbage(object)) await store.delete({ key: object }).catch(() => undefined);
  }

  /** Proposes a command whose failure needs no handling, because an upload expires and its commit is then refused. */
  private async tryTo(command: Command): Promise<void> {
    await this.modules.propose(command, IN_PROGRESS).catch(() => undefined);
  }
}

/** Yields the caller's data while hashing it. Throws if it doesn't have the declared size. */
async function* receivedChunks({ chunks, sizeBytes }: Upload, hash: Hash, pace: Pace): AsyncGenerator<Uint8Array> {
  const iterator = chunks[Symbol.asyncIterator]();
  let receivedBytes = 0;
  while (receivedBytes <= sizeBytes) {
    const next = await pace.waitFor(iterator.next());
    if (next.done === true) break;
    receivedBytes += next.value.length;
    pace.moved(next.value.length);
    hash.update(next.value);
    if (receivedBytes <= sizeBytes) yield next.value;
  }
  if (receivedBytes === sizeBytes) return;
  const sent = receivedBytes < sizeBytes ? `only ${receivedBytes}` : 'more';
  throw invalidArgument([{ field: 'size_bytes', description: `is ${sizeBytes}, but ${sent} bytes were sent` }]);
}
