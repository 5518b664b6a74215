import { checkLocation, locationOf } from './servers.js';

describe('the Redis location of a connection', () => {
  it.each<[unknown, string, number]>([
    [undefined, 'localhost:6379', 0],
    [{ host: '127.0.0.1', port: '6379', db: '3' }, 'localhost:6379', 3],
    [{ url: 'rediss://user:secret@cache:6380/2', db: 1 }, 'cache:6380', 2],
    [{ url: 'redis://cache', db: 1 }, 'cache:6379', 1],
    [{ url: 'cache:6380?db=4' }, 'cache:6380', 4],
    ['redis://cache/5', 'cache:6379', 5],
    [{ path: '/run/redis.sock' }, '/run/redis.sock', 0],
    [{ sentinels: [{ host: 'a' }], name: 'jobs', db: 1 }, 'master jobs', 1],
    [{ status: 'wait', options: { host: 'cache', port: 6379, db: 6, sentinels: null } }, 'cache:6379', 6],
    [{ options: { socket: { host: 'cache', port: 7000 }, database: 7 } }, 'cache:7000', 7],
    [{ startupNodes: [{ host: 'node-1', port: 7000 }], options: {} }, 'node-1:7000', 0],
  ])('%j is %s, database %d', (connection, server, db) => {
    expect(locationOf(connection)).toEqual({ server, db });
  });
});

describe('the warning of a queue that Redis has kept apart', () => {
  function warningsOf(...uses: [connection: object, name: string, prefix?: string][]): string[] {
    const emitWarning = jest.spyOn(process, 'emitWarning').mockImplementation(() => undefined);
    for (const [connection, name, prefix = 'bull'] of uses) checkLocation(locationOf(connection), name, prefix);
    const warnings = emitWarning.mock.calls.map(([message]) => String(message));
    emitWarning.mockRestore();
    return warnings;
  }

  it('names the remedy for a database other than 0, even if there is a prefix', () => {
    expect(warningsOf([{ db: 2 }, 'a', 'app-12'])).toEqual([
      expect.stringMatching(/database 2.*"bull-db2".*drain the old one first/),
    ]);
  });

  it('names both servers of one queue, without their passwords', () => {
    expect(warningsOf([{ url: 'redis://:secret@east' }, 'b'], [{ host: 'west' }, 'b'])).toEqual([
      expect.stringContaining('"b" with the Redis servers east:6379/0 and west:6379/0'),
    ]);
  });

  it('is not given for queues that stay apart, or for two spellings of one server', () => {
    expect(warningsOf([{ db: 3 }, 'c', 'bull-db3'], [{ db: 4 }, 'c', 'bull-db4'])).toEqual([]);
    expect(warningsOf([{ host: 'east' }, 'd'], [{ host: 'west' }, 'e'], [{ host: 'west' }, 'd', 'west'])).toEqual([]);
    expect(warningsOf([{}, 'f'], [{ url: 'redis://127.0.0.1:6379/0' }, 'f'])).toEqual([]);
  });
});
