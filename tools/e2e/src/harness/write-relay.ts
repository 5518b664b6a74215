import { once } from 'node:events';
import { connect, constants, createServer } from 'node:http2';
import type { ClientHttp2Session, Http2Session, IncomingHttpHeaders, ServerHttp2Stream } from 'node:http2';
import type { AddressInfo } from 'node:net';

export interface WriteRelay {
  readonly address: string;
  /** Whether the first write's coordinator has answered it, and so is done with it. */
  readonly isFirstWriteAnswered: () => boolean;
  readonly close: () => void;
}

const WRITE_PATH = /\/(Submit|Cancel|Retry|Change|Delete|Set|Pause|Resume|Trigger|Apply)\w+$/;

/**
 * Opens a gRPC relay that passes the first write to `firstWriteTarget`, and all other calls to `target`. The first
 * write's coordinator gets no deadline and no cancellation, so it can't drop the write because the client has given up.
 * When it answers, the relay breaks the client's connection instead of passing the answer on.
 */
export async function divertFirstWrite(firstWriteTarget: string, target: string): Promise<WriteRelay> {
  const sessions = new Set<Http2Session>();
  const track = <Session extends Http2Session>(session: Session): Session => {
    sessions.add(session.on('error', ignore));
    return session;
  };
  const upstream = track(connect(`http://${target}`));
  let firstWrite: 'expected' | 'sent' | 'answered' = 'expected';

  const server = createServer().on('session', track);
  server.on('stream', (stream: ServerHttp2Stream, headers) => {
    stream.on('error', ignore).once('data', (message: Buffer) => {
      if (firstWrite !== 'expected' || !WRITE_PATH.test(headers[':path'] ?? '')) {
        forward(stream, headers, message, upstream);
        return;
      }
      firstWrite = 'sent';
      const call = track(connect(`http://${firstWriteTarget}`)).request({ ...headers, 'grpc-timeout': undefined });
      call.on('error', ignore).end(message);
      call.resume().on('response', () => {
        call.on('close', () => {
          firstWrite = 'answered';
          stream.session?.destroy();
        });
      });
    });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');

  return {
    address: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    isFirstWriteAnswered: () => firstWrite === 'answered',
    close() {
      for (const session of sessions) session.destroy();
      server.close();
    },
  };
}

/** Relays a call whose first message has already been read. */
function forward(
  stream: ServerHttp2Stream,
  headers: IncomingHttpHeaders,
  firstMessage: Buffer,
  upstream: ClientHttp2Session,
): void {
  const call = upstream.request(headers).on('error', ignore);
  call.write(firstMessage);
  stream.pipe(call);
  let trailers: IncomingHttpHeaders = {};
  call.on('trailers', (received: IncomingHttpHeaders) => (trailers = received));
  stream.on('wantTrailers', () => stream.sendTrailers(trailers));
  call.on('response', (responseHeaders, flags) => {
    if (stream.closed || stream.destroyed) return;
    const endStream = (flags & constants.NGHTTP2_FLAG_END_STREAM) !== 0;
    stream.respond(responseHeaders, { endStream, waitForTrailers: !endStream });
    if (!endStream) call.pipe(stream);
  });
}

function ignore(): void {
  // A broken connection reaches the client as a failed try.
}
