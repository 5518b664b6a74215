import { createHash } from 'node:crypto';
import type { Hash } from 'node:crypto';
import { ENCRYPTED_VALUES_LEVEL, VALUE_RETENTION_LEVEL, VALUE_UPLOAD_LIFETIME_MS } from '@synod/jobs';
import type { Command, ValueRef } from '@synod/jobs';
import { invalidArgument } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { ProposeFor } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import { encrypt } from './encryption.js';
import { readValue } from './read-value.js';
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

interface WrittenObject {
  readonly object: string;
  /** The hash of the value as the caller has sent it. */
  readonly sha256: string;
  readonly encryptionKey: string | undefined;
}

const RENEW_INTERVAL_MS = VALUE_UPLOAD_LIFETIME_MS / 4;
/** How the commands after the first are proposed. The call's deadline doesn't apply, because a transfer may be long. */
const IN_PROGRESS = { sheddable: false, timeoutMs: VALUE_UPLOAD_LIFETIME_MS / 2 };

/** Streams values from callers to the store, and records them in the state (ADR 0091). */
export class ValueUploads {
  constructor(private readonly modules: UploadModules) {}

  /** Resolves once the value is stored, and its uploader may name it. */
  async receive(upload: Upload, call: CallContext): Promise<ValueRef> {
    const { access, transfers, proposeFor } = this.modules;
    const { sizeBytes } = upload;
    const store = await access.storeForUpload(call);
    return transfers.run('upload', sizeBytes, call, async (pace) => {
      const options = { sheddable: upload.queue === undefined, timeoutMs: leaderWaitMs(call.remainingMs) };
      const begun = await proposeFor({ type: 'beginValueUpload', sizeBytes }, options, call);
      const { object } = expectReply(begun, 'valueUploadBegun');
      await this.refuseIfTaken(store, object);
      const stopRenewing = this.modules.timers.every(RENEW_INTERVAL_MS, () => {
        void this.tryTo({ type: 'renewValueUpload', object });
      });
      try {
        const written = await this.write(store, object, upload, pace);
        await this.commit(store, written, upload, call);
        return { sha256: written.sha256, sizeBytes };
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
    const { view, access, propose } = this.modules;
    if (view.featureLevel < VALUE_RETENTION_LEVEL) return;
    // A store that fails is reported by the write that follows.
    if (!(await store.has(object).catch(() => false))) return;
    await propose({ type: 'abortValueUpload', object, isTaken: true }, IN_PROGRESS);
    throw access.unavailable(`a copy of this cluster has written ${object}, so the next upload goes to a new folder`);
  }

  private async write(store: ValueStore, object: string, upload: Upload, pace: Pace): Promise<WrittenObject> {
    const { view, monitor } = this.modules;
    const hash = createHash('sha256');
    const received = receivedChunks(upload, hash, pace);
    const encrypted = view.featureLevel >= ENCRYPTED_VALUES_LEVEL ? encrypt(received) : undefined;
    try {
      await store.write(object, encrypted?.chunks ?? received, upload.sizeBytes);
    } catch (error) {
      if (error instanceof ValueStoreError) monitor.noteWrite(error.message);
      // No commit will name this object, so its deletion needn't wait for a log entry, for which there may be no room.
      void store.delete({ key: object }).catch(() => undefined);
      throw error;
    }
    monitor.noteWrite(undefined);
    return { object, sha256: hash.digest('hex'), encryptionKey: encrypted?.encryptionKey };
  }

  private async commit(
    store: ValueStore,
    { object, sha256, encryptionKey }: WrittenObject,
    { queue }: Upload,
    call: CallContext,
  ): Promise<void> {
    const { view, access, proposeFor } = this.modules;
    // The state keeps an earlier object with this hash, so the caller must not be told "stored" if that one is lost.
    const earlier = view.values.find(sha256);
    const isLost = earlier !== undefined && (await readValue(store, sha256, earlier, () => undefined)) !== undefined;
    await access.confirm(store);
    const command: Command = {
      type: 'commitValue',
      object,
      sha256,
      ...(queue !== undefined && { queue }),
      ...(isLost && { replaces: earlier.object }),
      ...(encryptionKey !== undefined && { encryptionKey }),
    };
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
