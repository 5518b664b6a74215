import { ValueTransferError } from '@synod/rpc';
import type { ValueName, ValueSource } from '@synod/rpc';
import type { WireValueRef, WireValueRefInput } from '@synod/wire';
import { clientError } from '../errors.js';
import type { ValueRef } from '../generated/api-types.js';
import { detachLargePayloads, refOf } from '../stored-values/large-payloads.js';
import { detachAfterRefusal, detachUnsendable, type Specs } from '../stored-values/surplus-payloads.js';
import type { ValueTransfers } from '../worker/stored-values/attempt-store.js';

/** Returns a reference as a coordinator would pass it on. */
export function receivedRef(given: WireValueRefInput | null | undefined): WireValueRef | null {
  return given ? { sha256: given.sha256 ?? '', sizeBytes: String(given.sizeBytes), expired: false } : null;
}

/** The value store of a test client. It keeps every value in memory, and is always available. */
export class TestValues {
  private readonly values = new Map<string, Buffer>();

  readonly transfers: ValueTransfers = {
    upload: (_attempt, source) => this.upload(source),
    uploadBatch: (_attempt, values) => {
      for (const value of values) this.put(Buffer.from(value));
      return Promise.resolve();
    },
    uploadUntilStored: (_attempt, source) => this.upload(source),
    download: async (_attempt, { sha256 }, sink) => {
      const value = this.values.get(sha256);
      if (value === undefined) throw new ValueTransferError({ code: 'valueMissing' }, 'It was never uploaded.');
      await sink.start();
      await sink.write(value);
    },
  };

  put(value: Uint8Array): ValueRef {
    const ref = refOf(value);
    this.values.set(ref.sha256, Buffer.from(value));
    return ref;
  }

  /** @throws SynodClientError `notFound` */
  get(sha256: string): Buffer {
    const value = this.values.get(sha256);
    if (value === undefined) throw clientError('notFound', `there is no value ${sha256}`, { reason: 'VALUE_UNKNOWN' });
    return Buffer.from(value);
  }

  /**
   * Calls `send`, which validates `specs`, with the payloads that don't fit in the store, as a real client does.
   * @throws SynodClientError `invalidArgument`
   */
  sendSpecs<Response>(specs: Specs, send: () => Response): Response {
    let payloads = [...detachLargePayloads(specs), ...detachUnsendable(specs)];
    for (;;) {
      for (const payload of payloads) this.put(payload);
      try {
        return send();
      } catch (error) {
        payloads = detachAfterRefusal(specs, error);
      }
    }
  }

  private async upload(source: ValueSource): Promise<ValueName> {
    const chunks: Uint8Array[] = [];
    for await (const chunk of source.open()) chunks.push(chunk);
    return this.put(Buffer.concat(chunks));
  }
}
