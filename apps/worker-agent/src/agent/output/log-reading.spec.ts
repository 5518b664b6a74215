import { mkdirSync, writeFileSync } from 'node:fs';
import { connect, createServer } from 'node:net';
import type { AddressInfo, Socket } from 'node:net';
import { dirname } from 'node:path';
import { systemTimers } from '@synod/observability';
import { callOnOwnConnection, LogPusher } from '@synod/rpc';
import { services } from '@synod/wire';
import { attemptDirectory, attemptKey, dataDirectory } from '../../shared/storage/data-directory.js';
import { cleanUp, eventually, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { segmentPath } from '../../shared/output/segments.js';
import { FakeCoordinator } from '../session/fake-coordinator.spec-support.js';
import { FileLogReading } from './log-reading.js';

const SECURITY = { insecure: false };
let coordinator: FakeCoordinator;
let proxy: PausedProxy;

/** A proxy in front of the coordinator. It accepts connections at once, but forwards data only after `open`. */
class PausedProxy {
  address = '';
  readonly connections = new Set<Socket>();
  private readonly waiting: (() => void)[] = [];
  private readonly server = createServer((front) => {
    this.connections.add(front);
    front.on('error', () => undefined).on('close', () => this.connections.delete(front));
    this.waiting.push(() => {
      const back = connect(Number(coordinator.address.split(':')[1]), '127.0.0.1');
      back.on('error', () => front.destroy());
      front.on('close', () => back.destroy());
      front.pipe(back).pipe(front);
    });
  });

  async listen(): Promise<this> {
    await new Promise<void>((resolve) => this.server.listen(0, '127.0.0.1', resolve));
    this.address = `127.0.0.1:${(this.server.address() as AddressInfo).port}`;
    return this;
  }

  open(): void {
    for (const pass of this.waiting.splice(0)) pass();
  }

  close(): void {
    this.server.close();
    for (const socket of this.connections) socket.destroy();
  }
}

beforeEach(async () => {
  coordinator = await new FakeCoordinator().start();
  proxy = await new PausedProxy().listen();
});

afterEach(() => {
  proxy.close();
  coordinator.kill();
  cleanUp();
});

/**
 * Creates a `LogPusher`, which sends job output to a coordinator, for a finished job that printed `text`.
 * `activeChecks` counts how often the pusher has called `isActive`.
 */
function pusherOf(jobId: string, text: string): { readonly pusher: LogPusher; activeChecks: number } {
  const directory = dataDirectory(temporaryFolder());
  const path = segmentPath(`${attemptDirectory(directory, attemptKey(jobId, 1)).root}/stdout`, 0);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, text);
  const isActive = (): boolean => {
    subject.activeChecks += 1;
    return false;
  };
  const subject = {
    activeChecks: 0,
    pusher: new LogPusher({
      read: (request) => new FileLogReading(request, { timers: systemTimers, directory, isActive }),
      open: (address, over) =>
        callOnOwnConnection(services.AgentService, address, SECURITY, (client) => client.pushLogs(over)),
    }),
  };
  return subject;
}

const ALL = {
  follow: true,
  stdoutPosition: '0',
  stderrPosition: '0',
  attempt: 1,
  lossless: false,
  endsOnly: false,
  forArchive: false,
};

describe('a pushed log', () => {
  test('of a short job arrives whole, though its connection takes longer than the reading of it', async () => {
    const subject = pusherOf('short', 'all of it\n');
    subject.pusher.push({ tailId: 't1', jobId: 'short', ...ALL }, proxy.address);
    // Wait until all output has been read, which takes four calls of `isActive`. The log pusher and its file reader
    // each make two: one when they read the output, and one when they find nothing left.
    await eventually('all was read and written', () => subject.activeChecks === 4 && proxy.connections.size === 1);
    expect(coordinator.logs).toEqual([]);
    proxy.open();
    await eventually('the log arrives and ends', () => coordinator.logsOver === 1);
    expect(coordinator.text('LOG_STREAM_STDOUT')).toBe('all of it\n');
    await eventually('its connection is closed', () => proxy.connections.size === 0);
  });

  test('is cancelled when the session ends before it was read, and leaves no connection', async () => {
    coordinator.readsLogs = false;
    const subject = pusherOf('long', 'x'.repeat(3_000_000));
    subject.pusher.push({ tailId: 't1', jobId: 'long', ...ALL }, proxy.address);
    await eventually('it connects', () => proxy.connections.size === 1);
    proxy.open();
    await eventually('its beginning arrives', () => coordinator.logs.length > 0);
    subject.pusher.stop();
    await eventually('its connection is closed', () => proxy.connections.size === 0);
    expect(coordinator.logsOver).toBe(0);
  });

  test('that is not read does not block other logs to the same coordinator', async () => {
    coordinator.readsLogs = false;
    const subject = pusherOf('long', 'x'.repeat(3_000_000));
    subject.pusher.push({ tailId: 'stands', jobId: 'long', ...ALL }, coordinator.address);
    await eventually('its beginning arrives', () => coordinator.logs.length > 0);
    coordinator.readsLogs = true;
    subject.pusher.push({ tailId: 'flows', jobId: 'long', ...ALL }, coordinator.address);
    await eventually('the other one arrives whole', () => coordinator.logsOver === 1);
    expect(coordinator.logCalls[0]?.isPaused()).toBe(true);
    subject.pusher.stop();
  });
});
