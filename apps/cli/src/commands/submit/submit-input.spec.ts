import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();
const startFolder = process.cwd();
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'synod-submit-'));
  process.chdir(folder);
  mkdirSync('jobs');
  writeFileSync('jobs/a.yaml', '{exec: a, retry: 2}');
});

afterEach(() => {
  process.chdir(startFolder);
  rmSync(folder, { recursive: true });
});

/** Submits an array once with the flag and once in a file. Returns the exit statuses. */
async function submitArray(indexes: string): Promise<number[]> {
  writeFileSync('array.yaml', `exec: a\narray: ${indexes}`);
  return [await cli.run('submit', '--array', indexes, '--', 'a'), await cli.run('submit', 'array.yaml')];
}

describe('array indexes', () => {
  it.each([
    ['15', 15, 0],
    ['0-14', 15, 0],
    ['0-99%10', 100, 10],
    ['0-0', 1, 0],
    ['0-4:1', 5, 0],
    ['2,0-1,1', 3, 0],
  ])('%s runs %i tasks', async (indexes, size, maxRunning) => {
    await expect(submitArray(indexes)).resolves.toEqual([0, 0]);
    expect(cli.cluster.submitted).toMatchObject([{ array: { size, maxRunning } }, { array: { size, maxRunning } }]);
  });

  it.each([
    ['1-10:2', '--array 5, and use $((1 + 2 * SYNOD_ARRAY_INDEX))', 'array: 5, and use $((1 + 2 *'],
    ['1,3,5', '--array 3, and use $((1 + 2 * SYNOD_ARRAY_INDEX))', 'array: 3, and'],
    ['0-10:5', '--array 3, and use $((5 * SYNOD_ARRAY_INDEX))', 'array: 3, and'],
    ['1-15%4', '--array 15 --max-running 4, and use $((1 + SYNOD', 'array: {size: 15, maxRunning: 4}'],
    ['0,1,7%2', 'forEach: [0, 1, 7] and array: {maxRunning: 2}', '$SYNOD_ITEM'],
    ['15%3', '--array 15 --max-running 3', 'array: {size: 15, maxRunning: 3}'],
    ['14-0', 'write 0-14', 'descends'],
    ['0-9:0', 'step 0', 'step 0'],
    ['0-9%0', 'after %', 'after %'],
    ['0-1000000', '1000001 indexes', 'at most 1000000'],
  ])('%s is refused with what to write', async (indexes, ofFlag, ofFile) => {
    await expect(submitArray(indexes)).resolves.toEqual([2, 2]);
    expect(cli.io.stderr.text.trimEnd().split('\n')).toEqual([
      expect.stringContaining(ofFlag),
      expect.stringContaining(ofFile),
    ]);
    expect(cli.cluster.submitted).toEqual([]);
  });

  it('a list of one index is not a size', async () => {
    writeFileSync('array.yaml', '{exec: a, array: [5]}');
    await expect(cli.run('submit', 'array.yaml')).resolves.toBe(2);
    expect(cli.io.stderr.text).toContain('array: 1, and use $((5 + SYNOD_ARRAY_INDEX))');
  });

  it('two different limits are refused', async () => {
    await expect(cli.run('submit', '--array', '0-9%2', '--max-running', '3', '--', 'a')).resolves.toBe(2);
    expect(cli.cluster.submitted).toEqual([]);
  });
});

describe('a folder', () => {
  it.each([
    'submit jobs/',
    'submit ./jobs',
    'submit jobs',
    'submit -- jobs/',
    'submit -f jobs',
    'run jobs/',
    'plan jobs/',
  ])('is not run as a command by: synod %s', async (line) => {
    await expect(cli.run(...line.split(' '))).resolves.toBe(2);
    expect(cli.io.stderr.text).toMatch(/is a folder; .*: synod submit (\.\/)?jobs\/\*\.yaml\n$/);
    expect(cli.cluster.submitted).toEqual([]);
  });

  it('does not hide a program of the same name', async () => {
    await expect(cli.run('submit', '--', 'jobs')).resolves.toBe(0);
    await expect(cli.run('submit', 'jobs', 'all')).resolves.toBe(0);
    mkdirSync('bin');
    writeFileSync('bin/jobs', '');
    cli.freshIo({ PATH: join(folder, 'bin') });
    await expect(cli.run('submit', 'jobs')).resolves.toBe(0);
  });
});

describe('a notice about a job file', () => {
  it('goes to stderr, and the job is submitted', async () => {
    await expect(cli.run('submit', 'jobs/a.yaml')).resolves.toBe(0);
    expect(cli.io.stderr.text).toContain('jobs/a.yaml:1: job 1 has retry: 2, which means 2 tries');
    expect(cli.io.stdout.text).toMatch(/^\S+\n$/);
  });
});
