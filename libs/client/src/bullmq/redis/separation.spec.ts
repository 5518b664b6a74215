import { locationOf } from './locations.js';
import { checkSeparation } from './separation.js';

function use(connection: object, name: string, prefix = 'bull', addresses?: string[]): void {
  checkSeparation(locationOf(connection), { name, prefix, addresses });
}

it('a database is refused without a prefix, and so is a second database with the same prefix', () => {
  expect(() => use({ db: 2 }, 'a')).toThrow(/database 2.*-db2".*strands the jobs.*sharedQueues: true/);
  use({ db: 2 }, 'a', 'shop');
  expect(() => use({ db: 3 }, 'a', 'shop')).toThrow('localhost:6379/2 and localhost:6379/3');
});

it('a keyPrefix is refused unless the prefix starts with it', () => {
  expect(() => use({ keyPrefix: 'shop:' }, 'a')).toThrow('such as "shop:bull"');
  expect(() => use({ keyPrefix: 'shop:' }, 'a', 'shop:bull')).not.toThrow();
});

it('a client that hides its database is refused', () => {
  expect(() => use({ connect: () => undefined }, 'a')).toThrow('Give its options');
});

it('a second server for one queue is refused, and the error names both without their passwords', () => {
  use({ url: 'redis://:secret@east' }, 'b');
  expect(() => use({ host: 'west' }, 'b')).toThrow('"b" with both Redis servers east:6379/0 and west:6379/0');
  expect(() => use({ host: 'east' }, 'b')).not.toThrow();
});

it('masters of one name behind different sentinels are different servers', () => {
  use({ name: 'main', sentinels: [{ host: 'east' }] }, 'c');
  expect(() => use({ name: 'main', sentinels: [{ host: 'west' }] }, 'c')).toThrow('both Redis servers');
});

it.each<[string, Parameters<typeof use>, Parameters<typeof use>]>([
  ['prefixes with the numbers of the databases', [{ db: 3 }, 'd', 'bull-db3'], [{ db: 4 }, 'd', 'bull-db4']],
  ['different databases and prefixes', [{}, 'j'], [{ db: 1 }, 'j', 'staging']],
  ['different names', [{ host: 'east' }, 'e'], [{ host: 'west' }, 'f']],
  ['different prefixes', [{ host: 'east' }, 'g'], [{ host: 'west' }, 'g', 'west']],
  ['different clusters', [{ host: 'east' }, 'h', 'bull', ['one:1']], [{ host: 'west' }, 'h', 'bull', ['two:1']]],
  ['two spellings of one server', [{}, 'i'], [{ url: 'redis://127.0.0.1:6379/0' }, 'i']],
])('two queues with %s are accepted', (_name, first, second) => {
  use(...first);
  expect(() => use(...second)).not.toThrow();
});
