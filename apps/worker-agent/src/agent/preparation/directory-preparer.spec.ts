import { existsSync, lstatSync, readdirSync, readlinkSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { PackedBundle } from '@synod/bundles';
import type { ExecTask } from '@synod/jobs';
import { NO_RULES } from '../assignments/start-order.js';
import type { WorkerRules } from '../config/worker-rules.js';
import { findUser } from '../../shared/platform/user.js';
import { hostClock, hostTimers } from '../../shared/platform/platform.js';
import { cleanUp, eventually, fileText, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { attemptDirectory, dataDirectory } from '../../shared/storage/data-directory.js';
import { DirectoryPreparer } from './directory-preparer.js';
import { DownloadCache } from './download-cache.js';
import { PreparationError } from './errors.js';
import { bundleOf, log, NEVER, sha256Of, startServer, stopServers } from './preparation.spec-support.js';

const COMMAND: ExecTask = { kind: 'exec', command: 'true', args: [], env: {}, cwd: '', stdin: '', user: '' };
const SCRIPT = '#!/bin/sh\n';
const testAsRoot = process.getuid?.() === 0 ? test : test.skip;

/** A preparer with real directories and a fake cluster, which delivers no bundle to the job `stale`. */
class Bench {
  readonly directory = dataDirectory(temporaryFolder());
  readonly archives = new Map<string, Uint8Array>();
  /** The jobs in whose name a bundle was asked for. */
  readonly downloads: string[] = [];
  readonly cache = new DownloadCache({ directory: this.directory.cache, maxBytes: 2 ** 20 }, { clock: hostClock, log });
  beforeAnswer: (() => Promise<unknown>) | undefined;
  readonly #preparer: DirectoryPreparer;

  constructor(rules: Partial<WorkerRules> = {}) {
    this.#preparer = new DirectoryPreparer(
      { directory: this.directory, rules: { ...NO_RULES, ...rules }, maxFetchBytes: 2 ** 20 },
      {
        cache: this.cache,
        clock: hostClock,
        timers: hostTimers,
        log,
        values: { download: () => Promise.reject(new Error('these jobs have no inputs')) },
        onPrepared: () => undefined,
        bundles: async (sha256, ref) => {
          const { jobId } = ref;
          this.downloads.push(jobId);
          await this.beforeAnswer?.();
          if (jobId === 'stale') throw new PreparationError({ code: 'attemptNotHeld', ref }, 'not held');
          const archive = this.archives.get(sha256);
          if (archive === undefined) throw new PreparationError({ code: 'bundleUnavailable', sha256 }, 'no leader');
          return archive;
        },
      },
    );
  }

  prepare(jobId: string, bundles: readonly PackedBundle[], rest: Partial<ExecTask> = {}, signal = NEVER) {
    for (const { sha256, archive } of bundles) this.archives.set(sha256, archive);
    const task = { ...COMMAND, files: bundles.map(({ sha256 }) => ({ sha256, paths: [] })), ...rest };
    return this.#preparer.prepare({ jobId, attempt: 1, fencingToken: { generation: 1, counter: 1 } }, task, signal);
  }

  path(jobId: string, name = ''): string {
    return join(attemptDirectory(this.directory, `${jobId}.1`).work, name);
  }

  isExecutable(jobId: string, name: string): boolean {
    return (lstatSync(this.path(jobId, name)).mode & 0o111) !== 0;
  }
}

/** Serves `content` at every path, and returns an entry of `fetch` for it. */
async function served(to: string, content = 'fetched') {
  const { url, requests } = await startServer((_, response) => response.end(content));
  return { file: { url, sha256: sha256Of(content), to }, requests };
}

afterEach(() => {
  stopServers();
  cleanUp();
});

describe('preparing a working directory', () => {
  test('puts later bundles and then fetched files on top, with their executable bits', async () => {
    const bench = new Bench();
    const lower = await bundleOf({ 'run.sh': SCRIPT, 'lib/a': 'lower', 'lib/b': 'lower', data: 'lower' });
    const { file } = await served('data');
    const fetch = [file, { ...file, to: 'bin/tool', executable: true as const }];
    expect(await bench.prepare('a', [lower, await bundleOf({ 'lib/b': 'upper' })], { fetch })).toBeUndefined();
    const names = ['run.sh', 'lib/a', 'lib/b', 'data', 'bin/tool'];
    expect(names.map((name) => fileText(bench.path('a', name)))).toEqual([
      SCRIPT,
      'lower',
      'upper',
      'fetched',
      'fetched',
    ]);
    expect(names.filter((name) => bench.isExecutable('a', name))).toEqual(['run.sh', 'bin/tool']);
  });

  test('downloads once, and gives each attempt a copy of its own', async () => {
    const bench = new Bench();
    const bundle = await bundleOf({ a: 'bundled' });
    const { file, requests } = await served('b');
    const prepare = (jobId: string) => bench.prepare(jobId, [bundle], { fetch: [file] });
    await Promise.all(['first', 'second'].map(prepare));
    for (const name of ['a', 'b']) writeFileSync(bench.path('first', name), 'changed');
    await prepare('third');
    for (const jobId of ['second', 'third']) {
      expect(['a', 'b'].map((name) => fileText(bench.path(jobId, name)))).toEqual(['bundled', 'fetched']);
    }
    expect([bench.downloads.length, requests.length]).toEqual([1, 1]);
  });

  test('does not use cached files that were changed', async () => {
    const bench = new Bench();
    const bundle = await bundleOf({ a: 'bundled' });
    const other = await bundleOf({ a: 'other' });
    const { file } = await served('b');
    await bench.prepare('first', [bundle], { fetch: [file] });
    const cached = readdirSync(bench.directory.cache).filter((name) => name !== 'tmp');
    for (const name of cached) writeFileSync(join(bench.directory.cache, name), other.archive);
    await bench.prepare('second', [bundle], { fetch: [file] });
    expect(['a', 'b'].map((name) => fileText(bench.path('second', name)))).toEqual(['bundled', 'fetched']);
  });

  test('gives a cached file only to a job that names its URL', async () => {
    const bench = new Bench();
    const { file } = await served('a');
    await bench.prepare('first', [], { fetch: [file] });
    const { url } = await startServer((_, response) => response.writeHead(404).end());
    expect(await bench.prepare('second', [], { fetch: [{ ...file, url }] })).toMatchObject({ outcome: 'failed' });
  });

  test.each(['to-file', 'to-directory/a', 'to-directory/new/a', 'real/a/below', 'real'])(
    'replaces what a bundle has in the way of %s, and follows no link',
    async (to) => {
      const bench = new Bench();
      const links = { 'to-file': { link: 'kept/a' }, 'to-directory': { link: 'kept' } };
      const bundle = await bundleOf({ 'kept/a': 'bundled', 'real/a': 'bundled', ...links });
      expect(await bench.prepare('a', [bundle], { fetch: [(await served(to)).file] })).toBeUndefined();
      expect(fileText(bench.path('a', to))).toBe('fetched');
      expect([readdirSync(bench.path('a', 'kept')), fileText(bench.path('a', 'kept/a'))]).toEqual([['a'], 'bundled']);
    },
  );

  test('starts from an empty directory if the attempt’s number was used before', async () => {
    const bench = new Bench();
    await bench.prepare('a', [await bundleOf({ old: '' })]);
    await bench.prepare('a', [await bundleOf({ new: '' })]);
    expect(readdirSync(bench.path('a'))).toEqual(['new']);
  });

  test('makes nothing executable on a host that allows some commands only', async () => {
    const bench = new Bench({ allowCommands: ['/bin/true'] });
    const fetch = [{ ...(await served('tool')).file, executable: true as const }];
    await bench.prepare('a', [await bundleOf({ true: SCRIPT, 'bin/true': SCRIPT })], { fetch });
    expect(['true', 'bin/true', 'tool'].filter((name) => bench.isExecutable('a', name))).toEqual([]);
  });

  testAsRoot('gives the files to the job’s user, who can’t reach them yet', async () => {
    const bench = new Bench({ jobUser: 'nobody', workDirectory: temporaryFolder() });
    const bundle = await bundleOf({ 'lib/a': '', link: { link: 'lib/a' } });
    await bench.prepare('a', [bundle], { fetch: [(await served('data/b')).file] });
    const outside = readlinkSync(join(dirname(bench.path('a')), 'outside'));
    const owners = ['lib', 'lib/a', 'link', 'data', 'data/b'].map((name) => lstatSync(join(outside, 'work', name)).uid);
    expect(new Set(owners)).toEqual(new Set([(await findUser('nobody')).uid]));
    expect(lstatSync(outside).mode & 0o777).toBe(0o700);
  });
});

describe('a preparation that goes wrong', () => {
  test('fails the attempt if the job’s hash is wrong, and leaves no files', async () => {
    const bench = new Bench();
    const fetch = [{ ...(await served('b')).file, sha256: sha256Of('other') }];
    expect(await bench.prepare('a', [await bundleOf({ a: '' })], { fetch })).toMatchObject({ outcome: 'failed' });
    expect(existsSync(bench.path('a'))).toBe(false);
  });

  test('fails the attempt if the job’s user does not exist', async () => {
    const failure = await new Bench().prepare('a', [await bundleOf({ a: '' })], { user: 'no-such-user' });
    expect(failure).toMatchObject({ outcome: 'failed', exitCode: 126 });
  });

  test('loses the attempt if the cluster delivers no bundle', async () => {
    const failure = await new Bench().prepare('a', [], { files: [{ sha256: sha256Of(''), paths: [] }] });
    expect(failure).toMatchObject({
      outcome: 'lost',
      errorType: 'notStarted',
      message: 'its files could not be prepared: no leader',
    });
  });

  test('does not affect the attempts that shared the download of an attempt which has ended', async () => {
    const bench = new Bench();
    const bundle = await bundleOf({ a: '' });
    const use = jest.spyOn(bench.cache, 'use');
    bench.beforeAnswer = () => eventually('both attempts wait', () => use.mock.calls.length > 1);
    const stale = bench.prepare('stale', [bundle]);
    await eventually('the download starts', () => bench.downloads.length > 0);
    expect(await bench.prepare('current', [bundle])).toBeUndefined();
    expect(await stale).toMatchObject({ outcome: 'lost' });
    expect(bench.downloads).toEqual(['stale', 'current']);
  });

  test('of a recalled attempt is cleaned up before the next attempt with that number gets its files', async () => {
    const bench = new Bench();
    const bundle = await bundleOf({ a: 'text' });
    const events: string[] = [];
    const recall = new AbortController();
    const recalled = bench.prepare('job', [bundle], {}, recall.signal).then(() => events.push('recalled'));
    const use = bench.cache.use.bind(bench.cache);
    jest.spyOn(bench.cache, 'use').mockImplementation((download, signal, read) => {
      if (signal === NEVER) events.push('next is filled');
      return use(download, signal, read);
    });
    recall.abort();
    expect(await bench.prepare('job', [bundle])).toBeUndefined();
    await recalled;
    expect(events).toEqual(['recalled', 'next is filled']);
    expect(fileText(bench.path('job', 'a'))).toBe('text');
  });

  test('loses the attempt if the host can’t write', async () => {
    const bench = new Bench();
    writeFileSync(bench.directory.cache, 'not a directory');
    const failure = await bench.prepare('a', [], { fetch: [(await served('a')).file] });
    expect(failure).toMatchObject({ outcome: 'lost', errorType: 'notStarted' });
  });
});
