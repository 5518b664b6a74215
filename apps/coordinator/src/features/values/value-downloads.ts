import type { StoredValue } from '@synod/jobs';
import type { CallContext } from '@synod/rpc';
import { ValueStoreError } from '@synod/value-store';
import type { ValueStore } from '@synod/value-store';
import { VALUE_MAX_BYTES } from '@synod/wire';
import { READ_WAIT_MS } from '../../api/rpc-context.js';
import type { Kernel } from '../../kernel/kernel.js';
import type { LostValues } from './lost-values.js';
import { readValue } from './read-value.js';
import type { StoreAccess } from './store-access.js';
import type { StoreMonitor } from './store-monitor.js';
import { SMALL_VALUE_BYTES } from './transfers.js';
import type { Transfers } from './transfers.js';
import { valueExpired, valueLost } from './value-errors.js';
import type { ValueMetrics } from './value-metrics.js';

export interface DownloadModules extends Pick<Kernel, 'view' | 'reads' | 'identity' | 'logger'> {
  readonly access: StoreAccess;
  readonly monitor: Pick<StoreMonitor, 'own' | 'noteFailedRead'>;
  readonly transfers: Transfers;
  readonly lostValues: Pick<LostValues, 'noteLost' | 'noteIntact'>;
  readonly metrics: Pick<ValueMetrics, 'lost'>;
}

/** Where a download goes. */
export interface ValueSink {
  /** Resolves when the caller's connection has taken the chunk. */
  write(chunk: Uint8Array, totalBytes: number): Promise<void>;
  /** True if the sink can't report an error once it has data. A value of up to 64 MiB is then verified first. */
  readonly failsSilently?: true;
}

/** Streams values from the store to callers, and checks them on the way. */
export class ValueDownloads {
  constructor(private readonly modules: DownloadModules) {}

  /** Sends a value that the caller may read. */
  async send(sha256: string, call: CallContext, sink: ValueSink): Promise<void> {
    const { access, transfers } = this.modules;
    const { sizeBytes } = this.find(sha256);
    const store = await access.store(call);
    try {
      await transfers.run('download', sizeBytes, call, async (pace) => {
        const write = async (chunk: Uint8Array): Promise<void> => {
          await pace.waitFor(sink.write(chunk, sizeBytes));
          pace.moved(chunk.length);
        };
        if (sizeBytes <= SMALL_VALUE_BYTES) {
          const chunks: Uint8Array[] = [];
          await this.read(store, sha256, (chunk) => void chunks.push(chunk));
          if (sizeBytes > 0) await write(Buffer.concat(chunks));
          return;
        }
        // Reading the value twice takes no memory, unlike keeping it until it is verified.
        if (sink.failsSilently && sizeBytes <= VALUE_MAX_BYTES) await this.read(store, sha256, () => undefined);
        await this.read(store, sha256, write);
      });
    } catch (error) {
      throw access.describe(error);
    }
  }

  private find(sha256: string): StoredValue {
    const value = this.modules.view.values.find(sha256);
    if (value === undefined) throw valueExpired(sha256);
    return value;
  }

  private async read(store: ValueStore, sha256: string, take: Parameters<typeof readValue>[3]): Promise<void> {
    const { access, monitor, reads, identity, metrics, lostValues, logger } = this.modules;
    const value = this.find(sha256);
    const loss = await readValue(store, sha256, value, take).catch((error: unknown) => {
      if (error instanceof ValueStoreError) monitor.noteFailedRead(error.message);
      throw error;
    });
    if (loss === undefined) return lostValues.noteIntact(sha256);
    // A lost value fails its job for good, so rule out the other causes first.
    await access.confirm(store);
    await reads.pass(READ_WAIT_MS);
    if (this.find(sha256).object !== value.object) throw access.unavailable('the value has just been stored again');
    metrics.lost(loss);
    lostValues.noteLost(sha256, value.object, loss);
    logger.error({ sha256, object: value.object, loss }, 'the value store has lost or changed a value');
    const place = `object ${value.object} in ${monitor.own?.location ?? ''}, read by coordinator ${identity.nodeId}`;
    throw valueLost(loss, sha256, place);
  }
}
