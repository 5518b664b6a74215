import type { Client } from '@grpc/grpc-js';
import { connect } from './client.js';
import type { ServiceConstructor } from './handlers.js';
import type { RpcSecurity } from './security.js';

/** The members common to all grpc-js client calls. */
interface AnyCall {
  once(event: 'status', listener: () => void): unknown;
}

/**
 * Makes one call on a dedicated connection, which is closed when the call ends. Use it for streams whose reader may be
 * slow. On a shared connection, a stalled stream would fill the flow-control window and block every other call.
 *
 * The connection must stay open until the call ends, even if all messages seem to be written. grpc-js reports a
 * message as written as soon as it is buffered, and closing a connection that isn't established yet discards that
 * buffer. Throws the same errors as {@link connect}.
 */
export function callOnOwnConnection<C extends Client, Call extends AnyCall>(
  service: ServiceConstructor<C>,
  address: string,
  security: RpcSecurity,
  open: (client: C) => Call,
): Call {
  const client = connect(service, address, security, { ownConnection: true });
  try {
    const call = open(client);
    call.once('status', () => client.close());
    return call;
  } catch (error) {
    client.close();
    throw error;
  }
}
