import { once } from 'node:events';
import { createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { createInterface } from 'node:readline';
import { until } from '../harness/until.js';

/**
 * The test's end of the handler `hold`. The handler connects, sends its attempt's number, and runs until the test sends
 * a line. Its connection closes when it returns, throws or is killed. So the test sees what really runs, without
 * trusting the worker's reports.
 */
export class Hold {
  /** The attempt's number for each call of the handler so far. */
  readonly calls: number[] = [];
  /** The attempts that started while another attempt was still connected. */
  readonly overlaps: number[] = [];
  private readonly attemptsBySocket = new Map<Socket, number>();
  private readonly server = createServer((socket) => this.accept(socket));
  private released = false;

  static async open(): Promise<Hold> {
    const hold = new Hold();
    await once(hold.server.listen(0, '127.0.0.1'), 'listening');
    return hold;
  }

  get port(): number {
    return (this.server.address() as AddressInfo).port;
  }

  /** The numbers of the attempts whose handlers are running now. */
  get running(): number[] {
    return [...this.attemptsBySocket.values()];
  }

  async untilCalled(times = 1): Promise<void> {
    await until('the handler to start', () => this.calls.length >= times || undefined);
  }

  async untilStopped(attempt: number): Promise<void> {
    await until(`the handler of attempt ${attempt} to stop`, () => !this.running.includes(attempt) || undefined);
  }

  /** Lets the running handlers return, and all later ones too. */
  release(): void {
    this.released = true;
    for (const socket of this.attemptsBySocket.keys()) socket.write('\n');
  }

  close(): void {
    this.server.close();
    for (const socket of this.attemptsBySocket.keys()) socket.destroy();
  }

  private accept(socket: Socket): void {
    const lines = createInterface({ input: socket });
    // The connection of a killed handler may be reset. `close` comes so late that the next attempt could overtake it.
    for (const event of ['end', 'error', 'close']) socket.on(event, () => this.attemptsBySocket.delete(socket));
    lines.on('error', () => undefined);
    lines.once('line', (line) => {
      this.calls.push(Number(line));
      if (this.attemptsBySocket.size > 0) this.overlaps.push(Number(line));
      this.attemptsBySocket.set(socket, Number(line));
      if (this.released) socket.write('\n');
    });
  }
}
