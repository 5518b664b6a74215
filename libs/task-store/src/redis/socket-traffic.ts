import type { Socket } from 'node:net';
import { Writable } from 'node:stream';

/** A large write is sent in chunks of this size, because Node reports only the end of each write. */
const CHUNK_BYTES = 64 * 1024;

/**
 * Calls `onTraffic` whenever the socket receives data, or has sent another chunk of a large write. Small writes don't
 * count, because the operating system accepts them even if the server is gone.
 */
export function watchTraffic(socket: Socket, onTraffic: () => void): void {
  socket.on('data', onTraffic);

  const writeToSocket = socket.write.bind(socket);
  const writeInChunks = (data: Buffer, done: () => void): void => {
    writeToSocket(data.subarray(0, CHUNK_BYTES), (error) => {
      // The socket reports an error to its own listeners.
      if (error || data.length <= CHUNK_BYTES) return done();
      onTraffic();
      writeInChunks(data.subarray(CHUNK_BYTES), done);
    });
  };
  const queue = new Writable({ write: (data: Buffer, _encoding, done) => writeInChunks(data, done) });
  socket.write = (data) => queue.write(data);
}
