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
 * slow: a stalled stream fills its connection's flow-control window and would block every other call on it.
 *
 * The client must not be closed earlier. A message counts as written once grpc-js has buffered it, and closing a client
 * that is still connecting drops the call and all buffered messages. Throws as {@link connect} does.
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
