/**
 * A time limit for TCP's own handshake. grpc-js leaves that to the kernel, which keeps trying an address that drops
 * packets for about two minutes, with ever longer pauses. grpc-js resolves a host name again only after an attempt has
 * failed, so a server that came back under a new address would not be found in that time.
 *
 * grpc-js has neither an option nor a hook for this step, so this file replaces the private method that opens the
 * socket. The version of grpc-js is pinned, and `connect-limit.spec.ts` fails if the method is no longer called.
 */
import { connect } from 'node:net';
import type { Socket, TcpNetConnectOpts } from 'node:net';
import type { ChannelOptions } from '@grpc/grpc-js';
import { Http2SubchannelConnector } from '@grpc/grpc-js/build/src/transport.js';
import { formatAddress } from '@synod/base';
import { TCP_CONNECT_LIMIT_MS } from './limits.js';

const LIMIT_OPTION = 'synod.tcp_connect_limit_ms';

interface TcpConnector {
  tcpConnect: (this: TcpConnector, address: TcpNetConnectOpts, options: ChannelOptions) => Promise<Socket>;
}

let isInstalled = false;

/**
 * Returns the channel options that turn the limit on. Channels without these options, such as those of a program that
 * uses the client library, connect as before. A channel with these options never uses an HTTP proxy.
 */
export function limitTcpConnect(): ChannelOptions {
  if (!isInstalled) {
    const connector = Http2SubchannelConnector.prototype as unknown as TcpConnector;
    const original = connector.tcpConnect;
    connector.tcpConnect = function (address, options) {
      const limitMs: unknown = options[LIMIT_OPTION];
      return typeof limitMs === 'number' ? connectWithin(limitMs, address) : original.call(this, address, options);
    };
    isInstalled = true;
  }
  return { [LIMIT_OPTION]: TCP_CONNECT_LIMIT_MS };
}

function connectWithin(limitMs: number, address: TcpNetConnectOpts): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const socket = connect(address);
    const giveUp = (): void => {
      const { host = '', port } = address;
      if (socket.connecting) socket.destroy(new Error(`connect ETIMEDOUT ${formatAddress({ host, port })}`));
    };
    // After a stall of the event loop, timers run before I/O. `setImmediate` lets a finished handshake be seen first.
    const timer = setTimeout(() => setImmediate(giveUp), limitMs);
    const fail = (error: Error): void => {
      clearTimeout(timer);
      reject(error);
    };
    socket.once('error', fail);
    socket.once('connect', () => {
      clearTimeout(timer);
      socket.off('error', fail);
      resolve(socket);
    });
  });
}
