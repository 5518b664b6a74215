import { readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate as turnOfEventLoop } from 'node:timers/promises';
import { cleanUp, eventually, fileText, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { DownloadCache, type Download } from './download-cache.js';
import { cacheDamaged } from './errors.js';
import { log, NEVER } from './preparation.spec-support.js';

describe('the download cache', () => {
  let directory: string;
  let downloads: string[];
  let nowMs = 1_000_000;

  beforeEach(() => {
    directory = temporaryFolder();
    downloads = [];
  });

  afterEach(cleanUp);

  const clock = { wallMs: () => (nowMs += 1_000), monotonicMs: () => nowMs };
  const open = (maxBytes = 100) => new DownloadCache({ directory, maxBytes }, { clock, log });
  const cached = () => readdirSync(directory).filter((name) => name !== 'tmp');
  const read = async (path: string) => readFileSync(path, 'utf8');

  /** A download whose content is its name. It writes half, and the rest once `before` has resolved. */
  function download(name: string, before: (signal: AbortSignal) => Promise<void> = async () => undefined): Download {
    return {
      name,
      async writeTo(path, signal) {
        downloads.push(name);
        writeFileSync(path, name.slice(0, name.length / 2));
        await before(signal);
        writeFileSync(path, name);
      },
    };
  }

  /** A download that waits for `finish`. */
  function slowDownload(name: string) {
    const state = { signal: NEVER, finish: (): void => undefined };
    const slow = download(name, (signal) => new Promise((finish) => Object.assign(state, { signal, finish })));
    return { slow, state, started: () => eventually('the download starts', () => state.signal !== NEVER) };
  }

  async function useInTurn(cache: DownloadCache, ...names: string[]): Promise<void> {
    for (const name of names) expect(await cache.use(download(name), NEVER, read)).toBe(name);
  }

  test('downloads once for concurrent users, later ones and the next agent', async () => {
    const cache = open();
    await Promise.all(Array.from({ length: 8 }, () => useInTurn(cache, 'aa')));
    await useInTurn(cache, 'aa');
    await useInTurn(open(), 'aa');
    expect(downloads).toEqual(['aa']);
  });

  test('evicts the least recently used, also after a restart with a lower limit', async () => {
    await useInTurn(open(6), 'aa', 'bb', 'cc', 'aa', 'dd');
    expect(cached()).toEqual(['aa', 'cc', 'dd']);
    await open(4).load();
    expect(cached()).toEqual(['aa', 'dd']);
  });

  test('serves a file that is larger than the cache, and keeps the others in its place', async () => {
    await useInTurn(open(4), 'aa', 'too large');
    expect(cached()).toEqual(['aa']);
  });

  test('does not evict a file that is being read', async () => {
    const cache = open(2);
    const text = await cache.use(download('aa'), NEVER, async (path) => {
      await useInTurn(cache, 'bb');
      return read(path);
    });
    expect([text, cached()]).toEqual(['aa', ['aa']]);
  });

  test('never serves what a dead agent had half written', async () => {
    const { slow, started } = slowDownload('aa');
    void open().use(slow, NEVER, read);
    await started();
    await useInTurn(open(), 'aa');
    expect([downloads, readdirSync(join(directory, 'tmp'))]).toEqual([['aa', 'aa'], []]);
  });

  test('goes on downloading for the others when the first user gives up', async () => {
    const cache = open();
    const { slow, state, started } = slowDownload('aa');
    const first = new AbortController();
    const gaveUp = cache.use(slow, first.signal, read);
    const second = cache.use(slow, NEVER, read);
    await started();
    first.abort();
    await expect(gaveUp).rejects.toMatchObject({ name: 'AbortError' });
    expect(state.signal.aborted).toBe(false);
    state.finish();
    expect([await second, downloads]).toEqual(['aa', ['aa']]);
  });

  test('aborts a download that nobody waits for, and its late end disturbs no newer one', async () => {
    const cache = open();
    const { slow, state, started } = slowDownload('aa');
    const only = new AbortController();
    const gaveUp = cache.use(slow, only.signal, read);
    await started();
    only.abort();
    await expect(gaveUp).rejects.toMatchObject({ name: 'AbortError' });
    expect(state.signal.aborted).toBe(true);
    await useInTurn(cache, 'aa');
    state.finish();
    await turnOfEventLoop();
    await useInTurn(cache, 'aa');
    expect(downloads).toEqual(['aa', 'aa']);
  });

  test('does not remember a failure', async () => {
    const cache = open();
    const failing = download('aa', () => Promise.reject(new Error('reset')));
    await expect(cache.use(failing, NEVER, read)).rejects.toThrow('reset');
    expect(readdirSync(directory, { recursive: true })).toEqual(['tmp']);
    await useInTurn(cache, 'aa');
  });

  test.each([
    ['changed', () => writeFileSync(join(directory, 'aa'), 'xx')],
    ['deleted', () => rmSync(join(directory, 'aa'))],
    ['deleted with the whole cache', () => rmSync(directory, { recursive: true })],
  ])('downloads a file again that was %s', async (_, damage) => {
    const cache = open();
    await useInTurn(cache, 'aa');
    damage();
    await cache.use(download('aa'), NEVER, async (path) => {
      if (fileText(path) !== 'aa') throw cacheDamaged(path);
    });
    expect(downloads).toEqual(['aa', 'aa']);
  });

  test('gives up its space when the disk is full', async () => {
    const cache = open();
    await useInTurn(cache, 'aa', 'bb');
    const full = download('cc', () => Promise.reject(Object.assign(new Error('full'), { code: 'ENOSPC' })));
    await expect(cache.use(full, NEVER, read)).rejects.toThrow('full');
    expect(cached()).toEqual([]);
  });
});
