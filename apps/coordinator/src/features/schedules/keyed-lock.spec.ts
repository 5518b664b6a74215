import { KeyedLock } from './keyed-lock.js';

it('a task waits for the earlier task of its key, even if that fails, and not for other keys', async () => {
  const lock = new KeyedLock();
  const started: string[] = [];
  const start = (name: string) => () => Promise.resolve(started.push(name));
  let fail: (error: Error) => void = () => undefined;
  const first = lock.run('a', () => new Promise((_, reject) => (fail = reject)));
  const second = lock.run('a', start('second'));

  await lock.run('b', start('other'));
  expect(started).toEqual(['other']);

  fail(new Error('failed'));
  await expect(first).rejects.toThrow('failed');
  await second;
  expect(started).toEqual(['other', 'second']);
});
