import { execFileSync } from 'node:child_process';
import { chmodSync, mkdirSync, readdirSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { writeOutput } from '@synod/bundles';
import { findUser } from '../../shared/platform/user.js';
import { cleanUp, fileText, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { NEVER } from '../preparation/preparation.spec-support.js';
import { findOutputs, type OutputPlace, type OutputSource } from './output-sources.js';
import { contentOf } from './values.spec-support.js';

const testAsRoot = process.getuid?.() === 0 ? test : test.skip;
const LONG_NAME = 'ä'.repeat(120);

function shell(directory: string, script: string): void {
  execFileSync('sh', ['-ec', script], { cwd: directory });
}

/** Returns a working directory in which `script` has run. */
function after(script: string, directory = temporaryFolder()): OutputPlace {
  shell(directory, script);
  return { directory, isChosenByJob: false, user: undefined };
}

async function findOne(place: OutputPlace, path: string): Promise<OutputSource> {
  const [source] = await findOutputs(place, [path], NEVER);
  return source as OutputSource;
}

afterEach(cleanUp);

test('a file is stored as it is, even an empty one, and keeps its executable bit', async () => {
  const place = after('mkdir out; printf abc > out/tool; chmod +x out/tool; : > empty');
  const sources = await findOutputs(place, ['out/tool', 'empty'], NEVER);
  expect(sources).toMatchObject([
    { output: { path: 'out/tool', executable: true }, sizeBytes: 3 },
    { output: { path: 'empty' }, sizeBytes: 0 },
  ]);
  expect((await Promise.all(sources.map(contentOf))).map(String)).toEqual(['abc', '']);
});

test('a directory becomes an archive of its declared size, which both tar and an agent unpack', async () => {
  const place = after(`mkdir -p d/.git d/a/empty; echo 1 > d/a/${LONG_NAME}; seq 100000 > d/run; chmod +x d/run`);
  const source = await findOne(place, 'd');
  const archive = await contentOf(source);
  expect(source).toMatchObject({ output: { path: 'd', isDirectory: true }, sizeBytes: archive.length });
  const listing = execFileSync('tar', ['--quoting-style=literal', '-t'], { input: archive, encoding: 'utf8' });
  expect(listing.trim().split('\n')).toEqual(['.git', 'a', 'a/empty', `a/${LONG_NAME}`, 'run']);

  const target = join(temporaryFolder(), 'in/d');
  await writeOutput(source.output, Readable.from([archive]), target);
  expect(readdirSync(join(target, 'a'))).toEqual(['empty', LONG_NAME]);
  expect(fileText(join(target, 'run'))).toBe(fileText(join(place.directory, 'd/run')));
  expect(statSync(join(target, 'run')).mode & 0o100).not.toBe(0);
});

test('equal directories give equal archives, whatever the order and the times of their files', async () => {
  const first = await findOne(after('mkdir d; echo 1 > d/a; echo 2 > d/b'), 'd');
  const second = await findOne(after('mkdir d; echo 2 > d/b; echo 1 > d/a; touch -t 200101010000 d/a'), 'd');
  expect(await contentOf(second)).toEqual(await contentOf(first));
});

test.each([
  ['true', 'out/x', 'outputMissing', '"out/x"'],
  [': > out', 'out/x', 'outputMissing', '"out/x"'],
  [': > a; ln -s a x', 'x', 'outputUnusable', '"x" is a symbolic link'],
  ['mkdir a; : > a/x; ln -s a out', 'out/x', 'outputUnusable', '"out/x" is a symbolic link, or is reached through one'],
  ['mkdir -p d/e; ln -s .. d/e/up', 'd', 'outputUnusable', '"d/e/up" is a symbolic link'],
  ['mkdir d; mkfifo d/pipe', 'd', 'outputUnusable', '"d/pipe" is neither'],
  [`mkdir d; : > "d/$(printf '\\377')"`, 'd', 'outputUnusable', '"d" contains a name that is not UTF-8'],
  [`mkdir d; : > "d/$(printf 'a\\nb')"`, 'd', 'outputUnusable', 'control character'],
])('after `%s`, the output %s is refused by name', async (script, path, code, text) => {
  await expect(findOne(after(script), path)).rejects.toMatchObject({
    code,
    message: expect.stringContaining(text) as string,
  });
});

test('the output that passes the limit of all outputs is named', async () => {
  const finding = findOutputs(after('printf 123456 > a; cp a b'), ['a', 'b'], NEVER, 10);
  await expect(finding).rejects.toMatchObject({ facts: { code: 'outputUnusable', path: 'b' } });
});

test.each([
  ['x', 'printf 2 > x; touch -t 200101010000 x'],
  ['d', ': > d/new'],
  ['d', 'rm d/a'],
])('the output %s is refused if `%s` changes it before its upload', async (path, change) => {
  const place = after('printf 1 > x; mkdir d; : > d/a');
  const source = await findOne(place, path);
  shell(place.directory, change);
  await expect(contentOf(source)).rejects.toThrow(`"${path}" changed while it was stored`);
});

test('a file that is overwritten in the middle of its upload is refused', async () => {
  const place = after('head -c 1000000 /dev/zero > x; touch -t 200101010000 x');
  const reading = async () => {
    for await (const _ of (await findOne(place, 'x')).open()) shell(place.directory, 'printf 1 1<> x');
  };
  await expect(reading()).rejects.toThrow('"x" changed while it was stored');
});

describe('a root agent', () => {
  async function asNobody(script: string, cwd = ''): Promise<OutputPlace> {
    const parent = temporaryFolder();
    chmodSync(parent, 0o755);
    mkdirSync(join(parent, cwd), { recursive: true });
    return { ...after(script, join(parent, cwd)), isChosenByJob: true, user: await findUser('nobody') };
  }

  testAsRoot("stores the files that the job's user owns or may read", async () => {
    const place = await asNobody(
      'printf 1 > own; chown nobody own; chmod 600 own; printf 2 > public; chmod 644 public',
    );
    const sources = await findOutputs(place, ['own', 'public'], NEVER);
    expect((await Promise.all(sources.map(contentOf))).map(String)).toEqual(['1', '2']);
  });

  testAsRoot.each([
    ['a private file', ': > x; chmod 600 x', 'x', ''],
    ['a private file in a directory', 'mkdir d; chown nobody d; : > d/x; chmod 600 d/x', 'd', ''],
    ['a file in a private directory', 'mkdir -m 700 d; : > d/x; chown nobody d/x', 'd/x', ''],
    ['a working directory below a private one', ': > x; chown nobody . x; chmod 700 ..', 'x', 'private/work'],
  ])("refuses %s, which the job's user can't read", async (_, script, path, cwd) => {
    await expect(findOne(await asNobody(script, cwd), path)).rejects.toThrow("can't be read by the job's user nobody");
  });
});
