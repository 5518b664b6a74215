import { setMaxListeners } from 'node:events';
import { sinkInto, sourceOfBytes, ValueTransferError } from '@synod/rpc';
import type { AttemptValues, ValueName, ValueTransferCode } from '@synod/rpc';
import type { WireAttemptRefInput, WireValueRef } from '@synod/wire';
import { uploadInBatches } from '../../stored-values/value-batches.js';
import { unlessThrown } from '../../values/text-of.js';
import { describeThrown } from '../handlers/thrown.js';

/** Where a worker's large values go: to the cluster's value store, or to a test client. */
export type ValueTransfers = Pick<AttemptValues, 'upload' | 'uploadBatch' | 'uploadUntilStored' | 'download'>;

const refuse = () => Promise.reject(new ValueTransferError({ code: 'refused' }, 'this worker has no value store'));
export const NO_TRANSFERS: ValueTransfers = {
  upload: refuse,
  uploadBatch: refuse,
  uploadUntilStored: refuse,
  download: refuse,
};

/** What an {@link AttemptStore} needs from its attempt. */
export interface StoreOwner {
  readonly ref: WireAttemptRefInput;
  /** Writes a warning to the attempt's log. */
  warn(message: string): void;
  /** Called when the cluster has answered that the attempt is not this worker's. */
  onNotHeld(): void;
}

/** The failure of one of an attempt's transfers. It decides the attempt's outcome, and never reaches the handler. */
export class StoreProblem extends Error {
  constructor(
    /**
     * `unavailable`: the job must wait for the store. `final`: the job fails for good, with this error's name as the
     * error type. `stopped`: the attempt was told to stop.
     */
    readonly kind: 'unavailable' | 'final' | 'stopped',
    name: string,
    message: string,
  ) {
    super(message);
    this.name = name;
    // The worker's own frames would tell the user nothing.
    this.stack = `${name}: ${message}`;
  }
}

const LOSSES: readonly ValueTransferCode[] = ['valueMissing', 'valueDamaged', 'valueExpired'];

/**
 * Transfers the values of one attempt. Each method takes `what`, which names the value in messages, such as
 * `the payload`, and rejects only with {@link StoreProblem}.
 */
export class AttemptStore {
  private readonly controller = new AbortController();
  private waitingUploads = 0;
  private mayWait = true;
  private hasWarned = false;

  constructor(
    private readonly transfers: ValueTransfers,
    private readonly owner: StoreOwner,
  ) {
    unlessThrown(() => setMaxListeners(Infinity, this.controller.signal));
  }

  async read(what: string, { sha256, sizeBytes }: WireValueRef): Promise<Buffer> {
    const value = { sha256, sizeBytes: Number(sizeBytes) };
    try {
      const bytes = Buffer.alloc(value.sizeBytes);
      await this.transfers.download(this.owner.ref, value, sinkInto(bytes), this.controller.signal);
      return bytes;
    } catch (error) {
      throw this.problemOf(error, `${what} (the value ${sha256})`, 'read');
    }
  }

  /** Uploads values that a later attempt can produce again without harm. */
  async write(what: string, values: readonly Uint8Array[]): Promise<void> {
    const { transfers, owner, controller } = this;
    try {
      await uploadInBatches(
        values,
        (batch) => transfers.uploadBatch(owner.ref, batch, controller.signal),
        (value) => transfers.upload(owner.ref, sourceOfBytes(value), controller.signal),
      );
    } catch (error) {
      throw this.problemOf(error, what, 'stored');
    }
  }

  /** Uploads a value, and waits while the store is unavailable or full, because giving up would repeat finished work. */
  async writeUntilStored(what: string, bytes: Uint8Array): Promise<ValueName> {
    let isWaiting = false;
    const onWait = (cause: Error): void => {
      isWaiting = true;
      this.waitingUploads += 1;
      if (!this.mayWait) return this.stop();
      if (!this.hasWarned) this.owner.warn(`${what} can't be stored yet, so the worker keeps trying: ${cause.message}`);
      this.hasWarned = true;
    };
    try {
      return await this.transfers.uploadUntilStored(
        this.owner.ref,
        sourceOfBytes(bytes),
        this.controller.signal,
        onWait,
      );
    } catch (error) {
      throw this.problemOf(error, what, 'stored');
    } finally {
      if (isWaiting) this.waitingUploads -= 1;
    }
  }

  /** Lets uploads finish only while the store works. A cancelled attempt keeps its results, but waits for nothing. */
  stopWaiting(): void {
    this.mayWait = false;
    if (this.waitingUploads > 0) this.stop();
  }

  /** Aborts all transfers, including later ones. */
  stop(): void {
    this.controller.abort();
  }

  private problemOf(error: unknown, what: string, verb: 'read' | 'stored'): StoreProblem {
    // Any other error, such as a lack of memory, may not happen to the next attempt.
    const code = error instanceof ValueTransferError ? error.code : 'unavailable';
    const message = `${what} could not be ${verb}: ${describeThrown(error).message}`;
    if (LOSSES.includes(code)) return new StoreProblem('final', code, message);
    if (code === 'refused') return new StoreProblem('final', 'valueRefused', message);
    if (code === 'attemptNotHeld') this.owner.onNotHeld();
    return new StoreProblem(code === 'unavailable' ? 'unavailable' : 'stopped', code, message);
  }
}
