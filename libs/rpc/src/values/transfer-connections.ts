import { services } from '@synod/wire';
import type { ValueServiceClient } from '@synod/wire';
import { connect } from '../client.js';
import type { RpcSecurity } from '../security.js';

/** How many unused connections stay open, so that a loop of transfers doesn't pay for a handshake each time. */
const MAX_IDLE_CONNECTIONS = 4;

/** A connection that one transfer has to itself. */
export interface TransferConnection {
  readonly client: ValueServiceClient;
  /** Call this once, when the transfer has ended. Only the connection of a complete transfer is used again. */
  release(isComplete: boolean): void;
}

/**
 * Lends each transfer of a value a connection of its own. On a shared connection, a large value would delay heartbeats
 * and other calls, and a slow reader would block them.
 */
export class TransferConnections {
  readonly #security: RpcSecurity;
  #idle: { readonly address: string; readonly client: ValueServiceClient }[] = [];
  #isClosed = false;

  constructor(security: RpcSecurity) {
    this.#security = security;
  }

  /** Throws the same errors as {@link connect}. */
  take(address: string): TransferConnection {
    const idle = this.#idle.findLast((connection) => connection.address === address);
    this.#idle = this.#idle.filter((connection) => connection !== idle);
    const client = idle?.client ?? connect(services.ValueService, address, this.#security, { ownConnection: true });
    return {
      client,
      release: (isComplete) => {
        if (!isComplete || this.#isClosed) return client.close();
        this.#idle.push({ address, client });
        if (this.#idle.length > MAX_IDLE_CONNECTIONS) this.#idle.shift()?.client.close();
      },
    };
  }

  /** Closes the unused connections now, and each of the others when it is released. */
  close(): void {
    this.#isClosed = true;
    for (const { client } of this.#idle.splice(0)) client.close();
  }
}
