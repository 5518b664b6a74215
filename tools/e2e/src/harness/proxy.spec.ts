import { connect, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { CLIENTS } from './network.js';
import { ProxyNetwork } from './proxy.js';

/**
 * Tests the TCP proxy with which other tests inject network faults. Both ends of each connection are in this process.
 */
describe('proxy network', () => {
  let network: ProxyNetwork;
  let echo: Server;
  let socket: Socket;
  /** The values that the proxy's `random` returns next. After these it returns 0.5. */
  let chances: number[] = [];
  /** Called with the text that reaches the echo server behind the proxy. */
  let arrived: (text: string) => void = () => undefined;

  beforeEach(async () => {
    network = await ProxyNetwork.open({
      coordinators: 1,
      pids: () => new Map([['self', process.pid]]),
      random: () => chances.shift() ?? 0.5,
    });
    const [, port] = network.place('c1').listen.split(':');
    echo = createServer((peer) => {
      peer.on('data', (data: Buffer) => {
        arrived(data.toString());
        peer.write(data);
      });
    });
    await new Promise<void>((resolve) => echo.listen(Number(port), '127.0.0.1', resolve));
    const [, proxyPort] = network.memberAddress('c1').split(':');
    socket = connect(Number(proxyPort), '127.0.0.1');
    await new Promise((resolve) => socket.once('connect', resolve));
  });

  afterEach(async () => {
    socket.destroy();
    await network.close();
    echo.close();
  });

  const answer = (): Promise<string> =>
    new Promise((resolve) =>
      socket.once('data', (data: Buffer) => {
        resolve(data.toString());
      }),
    );
  const timed = async (text: string): Promise<number> => {
    const before = performance.now();
    const answered = answer();
    socket.write(text);
    expect(await answered).toBe(text);
    return performance.now() - before;
  };
  /**
   * Checks that the proxy adds no delay. Timers are frozen during the check, so a delayed answer would never arrive.
   */
  const expectNoDelay = async (text: string): Promise<void> => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask'] });
    try {
      expect(await timed(text)).toBe(0);
    } finally {
      jest.useRealTimers();
    }
  };

  it('identifies the process that opened a connection, and delays each direction by its own conditions', async () => {
    expect((echo.address() as AddressInfo).port).toBeGreaterThan(0);
    await expectNoDelay('plain');
    network.set(CLIENTS, 'c1', { delayMs: 5_000 });
    await expectNoDelay('not ours');
    network.set('self', 'c1', { delayMs: 120 });
    network.set('c1', 'self', { delayMs: 80 });
    expect(await timed('delayed')).toBeGreaterThanOrEqual(195);
  });

  it('a chunk that is lost comes with the retransmission', async () => {
    network.set('self', 'c1', { lossChance: 0.4 });
    chances = [0.1, 0.9];
    expect(await timed('lost once')).toBeGreaterThanOrEqual(195);
    await expectNoDelay('not lost');
  });

  it('over a one-way cut nothing passes, nothing is lost, and the other direction goes on', async () => {
    network.cut('c1', 'self');
    let received = '';
    socket.on('data', (data: Buffer) => (received += data.toString()));
    const behind = new Promise<string>((resolve) => {
      arrived = resolve;
    });
    socket.write('held');
    expect(await behind).toBe('held');
    expect(received).toBe('');
    const healed = answer();
    network.heal('self', 'c1');
    await healed;
    expect(received).toBe('held');
  });
});
