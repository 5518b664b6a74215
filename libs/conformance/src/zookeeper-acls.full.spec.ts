import { once } from 'node:events';
import { connect } from 'node:net';
import { createZooKeeperNodeStore } from '@synod/discovery';
import type { NodeStore } from '@synod/discovery';
import type { NodeRecord } from '@synod/jobs';
import { silentLogger, systemClock, systemRandom, systemTimers } from '@synod/observability';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { findServer, RealServer, zooKeeperKind } from './real-server.js';
import { until } from './until.js';

const CREATE = 1;
const SET_ACL = 7;
const ANY_VERSION = -1;
const PERSISTENT = 0;
const NO_DATA = '';

/** The fields of a ZooKeeper message. */
type Fields = readonly (number | string)[];

// An ACL is the number of its entries, and then each entry's permission bits, scheme and id.
const OPEN: Fields = [1, 31, 'world', 'anyone'];
const READ_ONLY: Fields = [1, 1, 'world', 'anyone'];
const ADMIN_ONLY: Fields = [1, 31, 'sasl', 'admin'];
const SYNOD_ONLY: Fields = [1, 31, 'sasl', 'synod'];

function encode(fields: Fields): Buffer {
  const parts = fields.map((field) => {
    if (typeof field === 'string') return Buffer.concat([encode([field.length]), Buffer.from(field)]);
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(field);
    return bytes;
  });
  return Buffer.concat(parts);
}

/** Sends requests as ZooKeeper's administrator would, and checks that each succeeds. */
async function administer(port: number, requests: readonly Fields[]): Promise<void> {
  const socket = connect(port, '127.0.0.1');
  const send = async (fields: Fields): Promise<Buffer> => {
    const body = encode(fields);
    socket.write(Buffer.concat([encode([body.length]), body]));
    const [reply] = (await once(socket, 'data')) as [Buffer];
    return reply;
  };
  // Open a session: the protocol's version, a 64-bit transaction id, the time-out, a 64-bit session id, a password.
  await send([0, 0, 0, 10_000, 0, 0, '\0'.repeat(16)]);
  for (const [index, request] of requests.entries()) {
    const resultCode = (await send([index + 1, ...request])).readInt32BE(16);
    expect(resultCode).toBe(0);
  }
  socket.destroy();
}

const node: NodeRecord = {
  nodeId: 'w1',
  kind: 'worker',
  address: '',
  incarnation: 1,
  labels: {},
  capacity: 1,
  version: '',
  ttlMs: HANG_LIMIT_MS,
};

const describeWithZooKeeper = 'path' in findServer('zookeeper') ? describe : describe.skip;

describeWithZooKeeper('node store (zookeeper) below a closed root', () => {
  const modules = { clock: systemClock, timers: systemTimers, random: systemRandom, logger: silentLogger };
  const stores: NodeStore[] = [];
  let server: RealServer;

  beforeAll(async () => {
    server = await RealServer.start(zooKeeperKind());
    await administer(server.port, [
      [CREATE, '/open', NO_DATA, ...OPEN, PERSISTENT],
      [CREATE, '/teams', NO_DATA, ...OPEN, PERSISTENT],
      [CREATE, '/teams/ours', NO_DATA, ...SYNOD_ONLY, PERSISTENT],
      [SET_ACL, '/teams', ...ADMIN_ONLY, ANY_VERSION],
      [SET_ACL, '/', ...READ_ONLY, ANY_VERSION],
    ]);
  });
  afterEach(() => Promise.all(stores.splice(0).map((store) => store.close())));
  afterAll(() => server.dispose());

  function open(chroot: string, username?: string): NodeStore {
    const auth = username === undefined ? undefined : ({ scheme: 'sasl', username, password: 'secret' } as const);
    const servers = [{ host: '127.0.0.1', port: server.port }];
    const store = createZooKeeperNodeStore({ servers, chroot, auth, requestTimeoutMs: HANG_LIMIT_MS }, modules);
    stores.push(store);
    return store;
  }

  test.each([
    ['a path that was created for it', '/open', undefined],
    ['missing folders below such a path', '/open/eu/prod', undefined],
    ["its user's path, whose parent it can't even read", '/teams/ours', 'synod'],
  ])('uses %s', async (_title, chroot, username) => {
    await open(chroot, username).register(node);
    const seen = await until(
      'the node',
      (listener: (nodes: readonly NodeRecord[]) => void) => open(chroot, username).watch('worker', listener),
      (nodes) => nodes.length === 1,
    );
    expect(seen).toEqual([node]);
  });

  test.each([
    ['/missing/prod', 'refuses to create /missing: check --zookeeper-auth, and the ACL of /'],
    ['/teams/theirs', 'refuses to create /teams/theirs: check --zookeeper-auth, and the ACL of /teams'],
  ])('names the path that it may not create for %s', async (chroot, reason) => {
    await expect(open(chroot).register(node)).rejects.toThrow(reason);
  });
});
