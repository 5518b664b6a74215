import { existsSync, mkdirSync, readdirSync, readFileSync, statSync, symlinkSync } from 'node:fs';
import type { WireAttemptInput, WireJobInput } from '@synod/wire';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { FakeSchedules } from '../testing/fake-schedules.spec-support.js';
import { useProjectFolder, writeFiles } from '../testing/project-folder.spec-support.js';

const LARGE = 'x'.repeat(300 * 1024);

const cli = useCli();
useProjectFolder({ 'large.json': LARGE });

const stored = (content: string | Buffer) => cli.cluster.values.put(content);
const textOf = (path: string) => readFileSync(path, 'utf8');

function addJob(jobId: string, attempt: WireAttemptInput, rest: WireJobInput = {}): void {
  const spec = { exec: { command: 'make', outputs: ['declared'] } };
  const attempts: WireAttemptInput[] = [{ attempt: 1, state: 'ATTEMPT_STATE_SUCCEEDED', ...attempt }];
  cli.cluster.jobs.set(jobId, { jobId, state: 'JOB_STATE_SUCCEEDED', spec, attempts, ...rest });
}

async function archiveOf(path: string, content: string): Promise<Buffer> {
  const { encodeHeader, END_OF_ARCHIVE, paddingBytes } = await import('@synod/bundles');
  const header = encodeHeader({ kind: 'file', path, executable: false }, content.length);
  return Buffer.concat([...header, Buffer.from(content), Buffer.alloc(paddingBytes(content.length)), END_OF_ARCHIVE]);
}

describe('submitting', () => {
  it('passes on each --outputs of a command, and refuses the flag for a handler', async () => {
    expect(await cli.run('submit', '--outputs', 'a.csv', '--outputs', 'site', '--', 'make')).toBe(0);
    expect(cli.cluster.submitted[0]?.exec?.outputs).toEqual(['a.csv', 'site']);
    expect(await cli.run('submit', '--outputs', 'a.csv', '--handler', 'h')).toBe(2);
  });

  it('uploads a large --payload-file, and a large payloadFile of a job file', async () => {
    writeFiles({ 'job.yaml': '{handler: h, payloadFile: large.json}' });
    expect(await cli.run('submit', '--handler', 'h', '--payload-file', 'large.json')).toBe(0);
    expect(await cli.run('submit', 'job.yaml')).toBe(0);
    const payloads = cli.cluster.submitted.map(({ handler }) =>
      cli.cluster.values.contents.get(handler?.payloadRef?.sha256 ?? ''),
    );
    expect(payloads.map(String)).toEqual([LARGE, LARGE]);
  });
});

describe('the stored payload of a schedule', () => {
  let other: FakeSchedules;
  beforeEach(async () => (other = await new FakeSchedules().start()));
  afterEach(() => other.stop());
  const handlerOf = (scheduleId: string) => other.known.get(scheduleId)?.spec?.job?.handler;

  it('reaches another cluster through an export', async () => {
    const payloadRef = stored(LARGE);
    const spec = { timing: { interval: { everyMs: '60000' } }, job: { handler: { handler: 'h', payloadRef } } };
    cli.cluster.queue = { queue: 'default' };
    cli.cluster.schedules = [{ scheduleId: 'nightly', spec }];
    expect(await cli.run('cluster', 'export', 'all.yaml')).toBe(0);
    expect(await cli.run('cluster', 'export')).toBe(0);
    expect(cli.io.stdout.text).toContain(`sha256: ${payloadRef.sha256}`);
    expect(cli.io.stderr.text).toContain('the large payload of schedule nightly is not in it');

    cli.freshIo({ SYNOD_ADDRESS: other.address });
    expect(await cli.run('submit', 'all.yaml')).toBe(0);
    expect(handlerOf('nightly')?.payloadRef?.sha256).toBe(payloadRef.sha256);
    expect(String(other.values.contents.get(payloadRef.sha256))).toBe(LARGE);
  });

  it('stays through an edit of something else, and is replaced by a new payload', async () => {
    cli.freshIo({ SYNOD_ADDRESS: other.address });
    expect(await cli.run('schedule', 'create', 's', '--handler', 'h', '--payload-file', 'large.json')).toBe(0);
    expect(await cli.run('schedule', 'edit', 's', '--queue', 'night')).toBe(0);
    expect(handlerOf('s')?.payloadRef?.sizeBytes).toBe(String(LARGE.length));
    expect(await cli.run('schedule', 'edit', 's', '--payload', 'small')).toBe(0);
    expect(handlerOf('s')).toMatchObject({ payload: Buffer.from('small'), payloadRef: null });
    expect(cli.io.stderr.text).not.toContain('no longer has');
  });
});

describe('job show', () => {
  it('lists stored values with their sizes, and downloads none', async () => {
    const value = stored(LARGE);
    const journal = { entries: [{ name: 'fetch', valueRef: value }] };
    const spec = { handler: { handler: 'h', payloadRef: { ...value, expired: true } } };
    addJob('j1', { resultRef: value, outputs: [{ path: 'site', value, isDirectory: true }] }, { spec, journal });
    expect(await cli.run('job', 'show', 'j1')).toBe(0);
    const { text } = cli.io.stdout;
    expect(text).toContain('payload:    (300 KiB, expired)\n');
    expect(text).toContain('result:     (300 KiB in the value store; see: synod job download j1 --result)\n');
    expect(text).toContain('outputs:    site/ (300 KiB)\n');
    expect(text).toMatch(/fetch .*\(300 KiB in the value store\)/);
    expect(cli.cluster.values.downloads).toBe(0);
  });
});

describe('job wait', () => {
  it('downloads a stored result only for --output json, which holds all of it', async () => {
    addJob('j1', { resultRef: stored(LARGE) });
    expect(await cli.run('job', 'wait', 'j1')).toBe(0);
    expect(cli.cluster.values.downloads).toBe(0);
    cli.freshIo();
    expect(await cli.run('job', 'wait', 'j1', '--output', 'json')).toBe(0);
    expect(cli.printed()).toMatchObject({ attempts: [{ result: Buffer.from(LARGE).toString('base64') }] });
  });

  it('fails with --output json if the stored result is gone', async () => {
    addJob('j1', { resultRef: { ...stored(LARGE), expired: true } });
    expect(await cli.run('job', 'wait', 'j1', '--output', 'json')).toBe(1);
    expect(cli.io.stderr.text).toContain('has expired');
  });
});

describe('job download', () => {
  it('saves files with their executable bits, and unpacks directories', async () => {
    const outputs = [
      { path: 'bin/tool', value: stored('#!/bin/sh'), executable: true },
      { path: 'site', value: stored(await archiveOf('index.html', 'hi')), isDirectory: true },
    ];
    addJob('j1', { outputs });
    expect(await cli.run('job', 'download', 'j1', '--to', 'new')).toBe(0);
    expect(readdirSync('new')).toEqual(['bin', 'site']);
    expect(statSync('new/bin/tool').mode & 0o100).not.toBe(0);
    expect(textOf('new/site/index.html')).toBe('hi');
  });

  it('saves nothing if one of the outputs exists, and replaces it with --force', async () => {
    addJob('j1', { outputs: ['a', 'b'].map((path) => ({ path, value: stored('new') })) });
    writeFiles({ 'b/old': 'old' });
    expect(await cli.run('job', 'download', 'j1')).toBe(1);
    expect(existsSync('a')).toBe(false);
    expect(await cli.run('job', 'download', 'j1', '--force')).toBe(0);
    expect(textOf('b')).toBe('new');
  });

  it('saves the other outputs if one has expired or has a wrong hash, and leaves nothing of those', async () => {
    const outputs = ['expired', 'wrong', 'good'].map((path) => ({ path, value: stored(path) }));
    cli.cluster.values.contents.delete(stored('expired').sha256);
    cli.cluster.values.contents.set(stored('wrong').sha256, Buffer.from('WRONG'));
    addJob('j1', { outputs });
    expect(await cli.run('job', 'download', 'j1', '--to', 'new')).toBe(1);
    expect(readdirSync('new')).toEqual(['good']);
    expect(cli.io.stderr.text).toMatch(/expired was not saved[^]*wrong was not saved/);
  });

  it.each([
    ['a path that leads out', async () => ({ path: '../elsewhere/x', value: stored('x') })],
    [
      'an archive that leads out',
      async () => ({ path: 'd', value: stored(await archiveOf('../../../elsewhere/x', 'x')), isDirectory: true }),
    ],
    ['a path through a link', async () => ({ path: 'link/x', value: stored('x') })],
  ])('refuses %s, even with --force', async (_, output) => {
    for (const directory of ['new', 'elsewhere']) mkdirSync(directory);
    symlinkSync('../elsewhere', 'new/link');
    addJob('j1', { outputs: [await output()] });
    expect(await cli.run('job', 'download', 'j1', '--to', 'new', '--force')).toBe(1);
    expect(readdirSync('elsewhere')).toEqual([]);
    expect(readdirSync('new')).toEqual(['link']);
  });

  it('says why a job has no outputs', async () => {
    addJob('j1', { state: 'ATTEMPT_STATE_FAILED' }, { state: 'JOB_STATE_FAILED' });
    expect(await cli.run('job', 'download', 'j1')).toBe(1);
    expect(cli.io.stderr.text).toContain('its state is failed');
  });

  it('prints a result in which a secret was masked only to a terminal', async () => {
    addJob('j1', { result: Buffer.from('[synod:secret]'), resultMasked: true });
    expect(await cli.run('job', 'download', 'j1', '--result')).toBe(1);
    expect(cli.io.stdout.text).toBe('');
    cli.io.stdout.isTTY = true;
    expect(await cli.run('job', 'download', 'j1', '--result')).toBe(0);
    expect(cli.io.stdout.text).toBe('[synod:secret]');
  });

  it('prints a payload or a result, whether it is stored or inline', async () => {
    addJob('j1', { result: Buffer.from('small') }, { spec: { handler: { handler: 'h', payloadRef: stored(LARGE) } } });
    addJob('j2', { resultRef: stored(LARGE) }, { spec: { handler: { handler: 'h', payload: Buffer.from('small') } } });
    for (const jobId of ['j1', 'j2']) {
      for (const flag of ['--payload', '--result']) expect(await cli.run('job', 'download', jobId, flag)).toBe(0);
    }
    expect(cli.io.stdout.text).toBe(`${LARGE}smallsmall${LARGE}`);
  });
});
