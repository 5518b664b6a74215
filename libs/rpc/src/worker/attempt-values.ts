import type { ValueServiceClient, WireAttemptRefInput } from '@synod/wire';
import { ConcurrencyLimiter } from '../concurrency-limiter.js';
import { AddressRotation, failoverDelayMs, systemTime } from '../failover.js';
import type { FailoverTime } from '../failover.js';
import { RpcError } from '../rpc-error.js';
import type { RpcSecurity } from '../security.js';
import { TransferConnections } from '../values/transfer-connections.js';
import { checkedValue, receiveValue, sendValue, sourceOfBytes } from '../values/value-streams.js';
import type { ValueName, ValueSource } from '../values/value-streams.js';
import type { CoordinatorAddresses } from './coordinators.js';
import { SharedDownloads } from './shared-downloads.js';
import { ValueCache } from './value-cache.js';
import { transferAborted, ValueTransferError } from './value-transfer.js';
import type { ValueSink, ValueTransferCode } from './value-transfer.js';

/** How long the coordinators are tried while none of them says anything about the store. It covers an election. */
const CLUSTER_PATIENCE_MS = 10_000;
/** The pause before an upload that waits for the store tries all coordinators again. */
const STORE_RETRY_MS = 1_000;
/** The most transfers of one worker at a time. Each takes a connection. */
const MAX_TRANSFERS = 32;

export interface AttemptValuesModules {
  readonly coordinators: CoordinatorAddresses;
  readonly security: RpcSecurity;
  readonly time?: FailoverTime;
}

const CODES_BY_REASON: Readonly<Record<string, ValueTransferCode>> = {
  VALUE_MISSING: 'valueMissing',
  VALUE_DAMAGED: 'valueDamaged',
  VALUE_EXPIRED: 'valueExpired',
  ATTEMPT_NOT_HELD: 'attemptNotHeld',
};
const REFUSING_STATUSES: readonly string[] = ['INVALID_ARGUMENT', 'NOT_FOUND', 'PERMISSION_DENIED', 'UNAUTHENTICATED'];
const STORE_REASONS: readonly string[] = ['VALUE_STORE_UNAVAILABLE', 'VALUE_BUDGET_EXCEEDED', 'NO_VALUE_STORE'];

/**
 * Streams the values of a worker's attempts to and from the cluster's value store, through any coordinator. The
 * methods reject with {@link ValueTransferError}, with `SourceChangedError`, or with an error of the source or the sink.
 */
export class AttemptValues {
  readonly #workerId: string;
  readonly #coordinators: CoordinatorAddresses;
  readonly #connections: TransferConnections;
  readonly #time: FailoverTime;
  readonly #downloads: SharedDownloads;
  readonly #turns = new ConcurrencyLimiter(MAX_TRANSFERS);
  /** The coordinator of the last complete transfer. Starting there avoids waiting again for one that hangs. */
  #lastGood: string | undefined;

  constructor(workerId: string, { coordinators, security, time = systemTime }: AttemptValuesModules) {
    this.#workerId = workerId;
    this.#coordinators = coordinators;
    this.#connections = new TransferConnections(security);
    this.#time = time;
    this.#downloads = new SharedDownloads(new ValueCache(time.random));
  }

  /** Stores a value, which the attempt's report and journal writes may then name. */
  upload(attempt: WireAttemptRefInput, source: ValueSource, signal: AbortSignal): Promise<ValueName> {
    const header = { workerId: this.#workerId, attempt, sizeBytes: source.sizeBytes };
    return this.#withFailover(signal, (client) =>
      sendValue((callback) => client.uploadAttemptValue(callback), header, source, { signal }),
    );
  }

  /** Stores small values together. */
  async uploadBatch(attempt: WireAttemptRefInput, values: readonly Uint8Array[], signal: AbortSignal): Promise<void> {
    const source = sourceOfBytes(Buffer.concat(values));
    const valueSizes = values.map(({ length }) => length);
    const header = { workerId: this.#workerId, attempt, sizeBytes: source.sizeBytes, valueSizes };
    await this.#withFailover(signal, (client) =>
      sendValue((callback) => client.uploadAttemptValue(callback), header, source, { signal }),
    );
  }

  /** Like {@link upload}, but never gives up with `unavailable`. Calls `onWait` once, when it would have. */
  async uploadUntilStored(
    attempt: WireAttemptRefInput,
    source: ValueSource,
    signal: AbortSignal,
    onWait: (cause: ValueTransferError) => void,
  ): Promise<ValueName> {
    for (let isFirst = true; ; isFirst = false) {
      try {
        return await this.upload(attempt, source, signal);
      } catch (error) {
        if (!(error instanceof ValueTransferError) || error.code !== 'unavailable') throw error;
        if (isFirst) onWait(error);
      }
      await this.#time.wait(STORE_RETRY_MS, signal);
    }
  }

  /** Resolves when the sink has got the whole value, and its hash and size are right. It may come from the cache. */
  download(attempt: WireAttemptRefInput, value: ValueName, sink: ValueSink, signal: AbortSignal): Promise<void> {
    const request = { workerId: this.#workerId, attempt, sha256: value.sha256 };
    return this.#downloads.read(value, sink, signal, (target) =>
      this.#withFailover(signal, async (client) => {
        await target.start();
        const chunks = receiveValue(client.downloadAttemptValue(request), { signal });
        for await (const data of checkedValue(chunks, value)) await target.write(data);
      }),
    );
  }

  /** Closes the unused connections. Transfers in progress end through their signals. */
  close(): void {
    this.#connections.close();
  }

  /**
   * Tries the coordinators in rounds. Even a missing or damaged value is asked of all of them, because that verdict
   * fails a job for good, and the fault may lie with one coordinator's host.
   */
  async #withFailover<Result>(signal: AbortSignal, once: (client: ValueServiceClient) => Promise<Result>) {
    let giveUpAtMs: number | undefined;
    for (let round = 1; ; round += 1) {
      const failures: RpcError[] = [];
      for (const address of this.#addressesInOrder()) {
        const leave = signal.aborted ? undefined : await this.#turns.enter({ signal });
        if (leave === undefined) break;
        try {
          return await this.#tryAt(address, once);
        } catch (error) {
          if (!(error instanceof RpcError)) throw error;
          if (!signal.aborted && isFinal(error)) throw transferError(error);
          failures.push(error);
        } finally {
          leave();
        }
      }
      if (signal.aborted) throw transferAborted();
      const verdict =
        failures.find((error) => codeOf(error) !== 'unavailable') ??
        failures.find(({ reason }) => STORE_REASONS.includes(reason));
      if (verdict !== undefined) throw transferError(verdict);
      giveUpAtMs ??= this.#time.monotonicMs() + CLUSTER_PATIENCE_MS;
      if (this.#time.monotonicMs() >= giveUpAtMs) {
        throw transferError(failures.find(({ reason }) => reason !== 'UNREACHABLE') ?? (failures[0] as RpcError));
      }
      await this.#time.wait(failoverDelayMs(round, this.#time.random), signal);
    }
  }

  #addressesInOrder(): string[] {
    const rotation = new AddressRotation(this.#coordinators.all);
    rotation.prefer(this.#lastGood ?? this.#coordinators.first(this.#workerId) ?? rotation.current());
    return rotation.addresses.map((_, index) => (index === 0 ? rotation.current() : rotation.next()));
  }

  async #tryAt<Result>(address: string, once: (client: ValueServiceClient) => Promise<Result>): Promise<Result> {
    const connection = this.#connections.take(address);
    let isComplete = false;
    try {
      const result = await once(connection.client);
      isComplete = true;
      this.#lastGood = address;
      return result;
    } finally {
      connection.release(isComplete);
    }
  }
}

function codeOf({ reason, status }: RpcError): ValueTransferCode {
  return CODES_BY_REASON[reason] ?? (REFUSING_STATUSES.includes(status) ? 'refused' : 'unavailable');
}

/** Whether the error follows from the replicated state, so that every coordinator would give it. */
function isFinal(error: RpcError): boolean {
  return ['valueExpired', 'attemptNotHeld', 'refused'].includes(codeOf(error));
}

function transferError(cause: RpcError): ValueTransferError {
  return new ValueTransferError({ code: codeOf(cause) }, cause.message, { cause });
}
