import { locationOf } from './locations.js';

const connect = () => undefined;

it.each<[unknown, string, number]>([
  [undefined, 'localhost:6379', 0],
  [{ host: '127.0.0.1', port: '6379', db: '3' }, 'localhost:6379', 3],
  [{ url: 'rediss://user:secret@Cache:6380/2', db: 1 }, 'cache:6380', 2],
  [{ url: 'redis://cache', db: 1 }, 'cache:6379', 1],
  [{ url: 'cache:6380?db=4' }, 'cache:6380', 4],
  ['redis://cache/5/', 'cache:6379', 5],
  [{ path: '/run/redis.sock' }, '/run/redis.sock', 0],
  [{ url: '/run/redis.sock?db=2' }, '/run/redis.sock', 2],
  [{ sentinels: [{ host: 'a', port: 26379 }], name: 'jobs', db: 1 }, 'jobs at a:26379', 1],
  [{ connect, options: { host: 'cache', port: 6379, db: 6, sentinels: null } }, 'cache:6379', 6],
  [{ connect, options: { socket: { host: 'cache', port: 7000 }, database: 7 } }, 'cache:7000', 7],
  [{ connect, options: {}, raw: { connect, options: { url: 'redis://cache/8' } } }, 'cache:6379', 8],
  [
    { connect, startupNodes: ['b:7001', { host: 'a', port: 7000 }, 7002], options: {} },
    'a:7000,b:7001,localhost:7002',
    0,
  ],
  [{ connect, _options: { rootNodes: [{ url: 'redis://a:7000' }] } }, 'a:7000', 0],
])('the connection %j leads to %s, database %d', (connection, server, db) => {
  expect(locationOf(connection)).toEqual({ server, db, keyPrefix: '' });
});

it.each([
  { keyPrefix: 'shop:' },
  { url: 'redis://cache?keyPrefix=shop:' },
  { connect, options: { keyPrefix: 'shop:' } },
  { connect, startupNodes: [], options: { redisOptions: { keyPrefix: 'shop:' } } },
])('the connection %j has a key prefix', (connection) => {
  expect(locationOf(connection)?.keyPrefix).toBe('shop:');
});

it.each([{ connect }, { connect, options: {}, raw: { close: connect } }])(
  'the client %j, which hides its options, has no known location',
  (connection) => expect(locationOf(connection)).toBeUndefined(),
);
