import { connect as connectTcp, createServer } from 'node:net';
import type { AddressInfo, Server, Socket } from 'node:net';
import { STEPPED_TIME } from '@synod/testkit';
import { bidi, callOnOwnConnection, messagesOf, serverStream } from './index.js';
import { services } from '@synod/wire';
import { Bench, PLAIN } from './rpc.spec-support.js';

jest.useFakeTimers(STEPPED_TIME);

const bench = new Bench();
let proxy: PausedProxy | undefined;
afterEach(async () => {
  proxy?.close();
  await bench.close();
});

/** A proxy in front of a server. It accepts connections at once, but forwards data only after `open`. */
class PausedProxy {
  address = '';
  /** The open connections. */
  readonly connections = new Set<Socket>();
  private readonly waiting: (() => void)[] = [];
  private opened = false;
  private readonly watchers: (() => void)[] = [];
  private readonly server: Server;

  constructor(behind: string) {
    const port = Number(behind.split(':')[1]);
    this.server = createServer((front) => {
      this.connections.add(front);
      front.on('error', () => undefined);
      front.on('close', () => {
        this.connections.delete(front);
        this.changed();
      });
      const pass = () => {
        const back = connectTcp(port, '127.0.0.1');
        back.on('error', () => front.destroy());
        front.on('close', () => back.destroy());
        front.pipe(back).pipe(front);
      };
      if (this.opened) pass();
      else this.waiting.push(pass);
      this.changed();
    });
  }

  async listen(): Promise<this> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    this.address = `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
    return this;
  }

  open(): void {
    this.opened = true;
    for (const pass of this.waiting.splice(0)) pass();
  }

  /** Resolves when exactly `count` connections are open. */
  async untilConnections(count: number): Promise<void> {
    while (this.connections.size !== count) await new Promise<void>((resolve) => this.watchers.push(resolve));
  }

  close(): void {
    this.server.close();
    for (const socket of this.connections) socket.destroy();
  }

  private changed(): void {
    for (const resolve of this.watchers.splice(0)) resolve();
  }
}

describe('callOnOwnConnection', () => {
  it('a call whose messages were all written before its connection stands arrives whole; then its connection is closed', async () => {
    const keys: string[] = [];
    const address = await bench.serve({
      submitStream: bidi(async (stream) => {
        for await (const { submissions } of messagesOf(stream)) keys.push(submissions[0]?.idempotencyKey ?? '');
      }),
    });
    proxy = await new PausedProxy(address).listen();
    const call = callOnOwnConnection(services.JobService, proxy.address, PLAIN, (client) => client.submitStream());
    const written = ['1', '2', '3'].map(
      (idempotencyKey) =>
        new Promise((resolve) => call.write({ submissions: [{ idempotencyKey }] }, () => resolve(undefined))),
    );
    call.end();
    call.resume();
    const ended = new Promise<{ code: number }>((resolve) => call.once('status', resolve));
    await Promise.all([...written, proxy.untilConnections(1)]);
    expect(keys).toEqual([]);
    proxy.open();
    expect((await ended).code).toBe(0);
    expect(keys).toEqual(['1', '2', '3']);
    await proxy.untilConnections(0);
  });

  it('leaves no connection behind of calls that were cancelled, that failed, or that their server ended', async () => {
    const address = await bench.serve({
      getJobLogs: serverStream((request, stream, call) => {
        if (request.jobId === 'fails') call.fail(new Error('broken'));
        else if (request.jobId === 'ends') stream.end();
        else stream.write({});
      }),
    });
    proxy = await new PausedProxy(address).listen();
    proxy.open();
    const read = (jobId: string) => {
      const call = callOnOwnConnection(services.JobService, proxy?.address ?? '', PLAIN, (client) =>
        client.getJobLogs({ jobId }),
      );
      return { call, messages: messagesOf(call) };
    };
    await expect(read('fails').messages.next()).rejects.toMatchObject({ code: 'INTERNAL' });
    await expect(read('ends').messages.next()).resolves.toMatchObject({ done: true });
    await proxy.untilConnections(0);
    const reading = [read('goes on'), read('goes on')];
    for (const { messages } of reading) await messages.next();
    expect(proxy.connections.size).toBe(2);
    reading[0]?.call.cancel();
    await reading[1]?.messages.return();
    await proxy.untilConnections(0);
  });
});
