import {
  connect,
  type ClientHttp2Session,
  type IncomingHttpHeaders,
  type SecureClientSessionOptions,
} from 'node:http2';
import { checkLocalConnection, checkServer, findLocalCluster, type PlainSettings } from '@synod/rpc';

export interface GrpcCall {
  readonly address: string;
  readonly method: 'Session' | 'Heartbeat';
  readonly settings: PlainSettings;
  onMessage(message: Buffer): void;
  /** Called once when the stream has ended, with its gRPC status code if the server sent one. */
  onClose(status: number | undefined): void;
}

export interface GrpcStream {
  write(message: Uint8Array): void;
  cancel(): void;
}

/** Each message is preceded by a compression flag, which is always 0 here, and by its length. */
const PREFIX_BYTES = 5;

/** Calls a bidirectional method of AgentService on a connection of its own. The caller limits how long it waits. */
export function openGrpcStream(call: GrpcCall): GrpcStream {
  const { address, method, settings } = call;
  const connection = connect(`${settings.tls ? 'https' : 'http'}://${address}`, tlsOptions(settings));
  const localToken = checkWhenConnected(connection, call);
  const stream = connection.request({
    ':method': 'POST',
    ':path': `/synod.v1.AgentService/${method}`,
    'content-type': 'application/grpc',
    te: 'trailers',
    ...settings.headers,
    ...(localToken !== undefined && { authorization: `Bearer ${localToken}` }),
  });
  let status: number | undefined;
  const noteStatus = (headers: IncomingHttpHeaders): void => {
    if (headers['grpc-status'] !== undefined) status = Number(headers['grpc-status']);
  };
  // Errors can be ignored here, because the stream's `close` event follows each one and ends the call.
  connection.on('error', () => undefined);
  stream.on('error', () => undefined);
  stream.on('response', noteStatus);
  stream.on('trailers', noteStatus);
  stream.on(
    'data',
    splitMessages((message) => call.onMessage(message)),
  );
  stream.on('end', () => stream.close());
  stream.on('close', () => {
    connection.destroy();
    call.onClose(status);
  });
  return {
    write(message) {
      const prefix = Buffer.alloc(PREFIX_BYTES);
      prefix.writeUInt32BE(message.length, 1);
      if (stream.writable) stream.write(Buffer.concat([prefix, message]));
    },
    cancel: () => connection.destroy(),
  };
}

/**
 * Returns the token of the local cluster at the call's address, if the call needs one. A request's headers are sent only
 * once the connection is open, and the connection is destroyed first unless it has reached that cluster.
 */
function checkWhenConnected(connection: ClientHttp2Session, { address, settings }: GrpcCall): string | undefined {
  const { localSecret } = settings;
  if (localSecret === undefined) return undefined;
  const token = localSecret === 'token' ? findLocalCluster(address)?.cluster.token : undefined;
  connection.once('connect', (_session, socket) => {
    try {
      if (checkLocalConnection(address, socket.remoteAddress, localSecret) !== token) connection.destroy();
    } catch {
      connection.destroy();
    }
  });
  return token;
}

function tlsOptions({ tls }: PlainSettings): SecureClientSessionOptions {
  if (tls === undefined) return {};
  const { ca, cert, key, strict } = tls;
  return { ca, cert, key, checkServerIdentity: (host, certificate) => checkServer(host, certificate, strict) };
}

/** Returns a listener for a stream's chunks, which calls `onMessage` with each complete message. */
export function splitMessages(onMessage: (message: Buffer) => void): (chunk: Buffer) => void {
  let chunks: Buffer[] = [];
  let bytes = 0;
  let neededBytes = PREFIX_BYTES;
  return (chunk) => {
    chunks.push(chunk);
    bytes += chunk.length;
    if (bytes < neededBytes) return;
    let rest = Buffer.concat(chunks);
    while (true) {
      neededBytes = PREFIX_BYTES + (rest.length < PREFIX_BYTES ? 0 : rest.readUInt32BE(1));
      if (rest.length < neededBytes) break;
      onMessage(rest.subarray(PREFIX_BYTES, neededBytes));
      rest = rest.subarray(neededBytes);
    }
    chunks = [rest];
    bytes = rest.length;
  };
}
