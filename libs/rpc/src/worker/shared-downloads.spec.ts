import { setImmediate } from 'node:timers/promises';
import { SeededRandom } from '@synod/testkit';
import { SharedDownloads } from './shared-downloads.js';
import { ValueCache } from './value-cache.js';
import { sinkInto, ValueTransferError } from './value-transfer.js';

const VALUE_BYTES = 1024;
const CAPACITY = 100;

let shared: SharedDownloads;
let downloads: number;

beforeEach(() => {
  shared = new SharedDownloads(new ValueCache(new SeededRandom(1), CAPACITY * VALUE_BYTES));
  downloads = 0;
});

/** Reads a value that repeats its name. Its download ends when `end` settles. */
async function read(
  name: string,
  { sizeBytes = VALUE_BYTES, end = Promise.resolve(), signal = new AbortController().signal } = {},
) {
  const content = Buffer.alloc(sizeBytes, name);
  const bytes = Buffer.alloc(sizeBytes);
  await shared.read({ sha256: name, sizeBytes }, sinkInto(bytes), signal, async (sink) => {
    downloads += 1;
    await end;
    await sink.write(content);
  });
  expect(bytes.equals(content)).toBe(true);
  return bytes;
}

/** Reads the same values ten times in order, and returns the number of downloads. */
async function replay(job: string, values: number): Promise<number> {
  downloads = 0;
  for (let index = 0; index < 10 * values; index += 1) await read(`${job}-${index % values}`);
  return downloads;
}

it('concurrent and later readers share one download, and may change their bytes', async () => {
  const end = setImmediate().then(() => setImmediate());
  for (const bytes of await Promise.all([read('a', { end }), read('a')])) bytes.fill(0);
  await read('a');
  expect(downloads).toBe(1);
});

it('a replay that is a tenth larger than the cache still finds most of its values', async () => {
  await replay('a', 110);
  expect(await replay('a', 110)).toBeLessThan(1_100 / 3);
  expect(downloads).toBeGreaterThanOrEqual(100);
});

it('the values of finished jobs give way to those of a new one', async () => {
  expect(await replay('old', CAPACITY)).toBe(CAPACITY);
  expect(await replay('new', 50)).toBeLessThan(65);
});

it('a value that does not fit beside the running downloads is streamed, and evicts nothing', async () => {
  await read('small');
  const sizeBytes = 60 * VALUE_BYTES;
  void read('hanging', { sizeBytes, end: new Promise(() => undefined) });
  await read('large', { sizeBytes });
  await read('large', { sizeBytes });
  await read('small');
  expect(downloads).toBe(4);
});

it.each([
  ['aborted', 'fulfilled'],
  ['attemptNotHeld', 'fulfilled'],
  ['unavailable', 'rejected'],
] as const)('when a shared download fails as %s, the read of another attempt is %s', async (code, status) => {
  const end = setImmediate().then(async () => {
    await setImmediate();
    throw new ValueTransferError({ code }, 'the cause');
  });
  expect(await Promise.allSettled([read('a', { end }), read('a')])).toMatchObject([{ reason: { code } }, { status }]);
  await read('a');
  expect(downloads).toBe(2);
});

it('an attempt that is stopped no longer waits for the download of another', async () => {
  const controller = new AbortController();
  void read('a', { end: new Promise(() => undefined) });
  const waiting = read('a', { signal: controller.signal });
  await setImmediate();
  controller.abort();
  await expect(waiting).rejects.toMatchObject({ code: 'aborted' });
});
