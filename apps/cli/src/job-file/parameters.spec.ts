import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useCli } from '../testing/cli-bench.spec-support.js';

const cli = useCli();
const folder = mkdtempSync(join(tmpdir(), 'synod-parameters-'));
afterAll(() => rmSync(folder, { recursive: true }));

function write(...lines: string[]): string {
  const path = join(folder, 'a.yaml');
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}

describe('parameters in a job file', () => {
  it.each([
    ['  count: {type: integer, default: many}', /a\.yaml:3: params: count: default: must be a whole number/],
    ['  count: {type: int}', /a\.yaml:3: params: count: type: is one of string, integer/],
    ['  count: {defualt: 1}', /a\.yaml:3: params: count has the key defualt/],
    ['  count: 3', /a\.yaml:3: params: count needs a mapping/],
    ['  REGION: {}', /a\.yaml:3: params: REGION: name: would share \$SYNOD_PARAM_REGION with region/],
    ['  cuont: {}', /a\.yaml:4: step a: when: reads params\.count, .* known are region, cuont/],
  ])('validate reports %s', async (line, message) => {
    const file = write('params:', '  region: {default: eu}', line, 'jobs: {a: {exec: ls, when: params.count == 1}}');
    await expect(cli.run('validate', file)).resolves.toBe(2);
    expect(cli.io.stderr.text).toMatch(message);
  });

  it('need their required values in submit, but not in validate', async () => {
    const file = write('params: {day: {type: date}}', 'jobs: [{exec: ls}]');
    await expect(cli.run('validate', file)).resolves.toBe(0);
    await expect(cli.run('submit', file)).resolves.toBe(2);
    expect(cli.io.stderr.text).toContain('--param day: is missing');
    await expect(cli.run('submit', file, '--param', 'day=2026-12-20')).resolves.toBe(0);
  });

  it.each([
    ['regoin=us', '--param regoin: is not a parameter: known are region'],
    ['region=ap', '--param region: must be one of "eu", "us"'],
  ])('submit refuses --param %s before it changes anything', async (flag, message) => {
    const file = write('queues: {mail: {maxRunning: 1}}', 'params: {region: {enum: [eu, us]}}', 'jobs: [{exec: ls}]');
    await expect(cli.run('submit', file, '--param', flag)).resolves.toBe(2);
    expect(cli.io.stderr.text).toContain(message);
    expect(cli.cluster.changes).toEqual([]);
  });

  it('a command has none to set', async () => {
    await expect(cli.run('submit', '--param', 'a=1', '--', 'true')).resolves.toBe(2);
    expect(cli.cluster.changes).toEqual([]);
  });
});
