import { once } from 'node:events';
import { connect, createServer } from 'node:net';
import type { Socket } from 'node:net';

/** A TCP proxy to a loopback port, whose connections can fall silent without being closed. */
export class StallingProxy {
  private readonly sockets = new Set<Socket>();
  private readonly stalled = new WeakSet<Socket>();
  private readonly server = createServer((socket) => this.accept(socket));
  private isCut = false;

  private constructor(private readonly targetPort: number) {}

  static async open(host: string, port: number, targetPort: number): Promise<StallingProxy> {
    const proxy = new StallingProxy(targetPort);
    await once(proxy.server.listen(port, host), 'listening');
    return proxy;
  }

  /** Silences the open connections for good. New ones work. */
  stall(): void {
    for (const socket of this.sockets) this.stalled.add(socket.unpipe());
  }

  /** Silences the open connections and all new ones. */
  cut(): void {
    this.isCut = true;
    this.stall();
  }

  close(): void {
    this.server.close();
    for (const socket of this.sockets) socket.destroy();
  }

  private accept(caller: Socket): void {
    this.track(caller);
    if (this.isCut) return;
    const target = connect(this.targetPort, '127.0.0.1');
    this.track(target);
    this.forward(caller, target);
    this.forward(target, caller);
  }

  private track(socket: Socket): void {
    this.sockets.add(socket.setNoDelay(true));
    socket.on('error', () => undefined).on('close', () => this.sockets.delete(socket));
  }

  private forward(source: Socket, target: Socket): void {
    source.pipe(target);
    source.on('close', () => {
      if (!this.stalled.has(source)) target.destroySoon();
    });
  }
}
