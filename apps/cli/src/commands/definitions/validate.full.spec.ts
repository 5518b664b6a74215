import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();
let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'synod-validate-'));
});

afterEach(() => rmSync(folder, { recursive: true }));

function write(name: string, ...lines: string[]): string {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, `${lines.join('\n')}\n`);
  return path;
}

const stderr = () => cli.io.stderr.text.replaceAll(`${folder}/`, '');
const schedule = (fields: string) => `schedules: {s: {${fields}, job: {exec: ls}}}`;

describe.each(['validate', 'plan', 'submit'])('%s refuses a file before it changes anything', (command) => {
  it.each([
    ['an hour out of range', schedule('cron: "0 25 * * *"'), 'schedules: s: cron:'],
    ['a day that never comes', schedule('cron: "0 0 30 2 *"'), 'schedules: s: cron:'],
    ['an unknown zone', schedule('cron: "0 2 * * *", timeZone: Europe/Atlantis'), 's: timeZone:'],
    ['an unknown zone beside a date', schedule('cron: "0 2 * * *", timeZone: Atlantis, from: 2027-01-01'), 'Atlantis'],
    ['an unknown rule for DST', schedule('cron: "0 2 * * *", dst: sometimes'), 's: dst:'],
    ['jitter without a timing', schedule('jitter: 5s'), 's: jitter:'],
    ['an interval of zero', schedule('every: 0s'), 's: every'],
    ['an unknown policy', schedule('every: 1h, overlap: sometimes'), 'overlap:'],
    ['a scheduled job', 'schedules: {s: {every: 1h, job: {exec: ls, queue: "a b"}}}', 'job.queue:'],
    ['a holiday that is no date', 'workdays: {de: {except: [2026-02-30]}}', 'workdays: de: except'],
    ['a queue name', 'queues: {"a b": {maxRunning: 1}}', 'queues: a b'],
    ['a receiver', 'notifications: {ops: {to: ops@example.org}}', 'notifications: ops: to[0]:'],
    ['a job', 'jobs: [{exec: ls, priority: 99999999}]', 'job 1: priority:'],
    ['a missing step', 'jobs: {a: {exec: ls}, b: {exec: ls, needs: c}}', 'step b: needs'],
  ])('%s', async (_, text, place) => {
    const file = write('a.yaml', 'queues: {mail: {maxRunning: 1}}', '---', text);
    await expect(cli.run(command, file)).resolves.toBe(2);
    expect(stderr()).toMatch(/^synod: a\.yaml:3: [^\n]*\n$/);
    expect(stderr()).toContain(place);
    expect(cli.cluster.changes).toEqual([]);
  });
});

describe('validate', () => {
  it('reports all problems of all files in order', async () => {
    write(
      'a.yaml',
      'schedules:',
      '  typo: {crom: "0 2 * * *", job: {exec: ls}}',
      '  both:',
      '    cron: "0 25 * * *"',
      '    job: {exec: ls, queue: "a b"}',
      'jobs:',
      '  - {exec: ls, timeout: soon}',
      '  - {exec: ls, queue: "a b"}',
    );
    write('b.yml', 'jobs: [');
    write('sub/c.json', JSON.stringify(Array.from({ length: 30 }, () => ({ exec: 'ls', queue: 'a b' }))));
    await expect(cli.run('validate', folder, '--output', 'json')).resolves.toBe(2);
    const inFile = (name: string, line: unknown) => ({ file: join(folder, name), line });
    expect(cli.printed()).toMatchObject({
      valid: false,
      problems: [
        ...[2, 4, 5, 7, 8].map((line) => inFile('a.yaml', line)),
        inFile('b.yml', expect.any(Number)),
        ...Array.from({ length: 30 }, () => inFile('sub/c.json', 1)),
      ],
    });
    expect(stderr()).toContain('a.yaml:8: job 2: queue');
  });

  it.each([
    ['queue q', 'queues: {q: {maxRunning: 1}}'],
    ['workdays de', 'workdays: {de: {except: [2026-12-25]}}'],
    ['schedule s', schedule('every: 1h')],
    ['notification n', 'notifications: {n: {to: "mailto:ops@example.org"}}'],
  ])('refuses %s in two files, and names both', async (what, text) => {
    write('a.yaml', text);
    write('b.yaml', '# The same name.', text);
    await expect(cli.run('validate', folder)).resolves.toBe(2);
    expect(stderr()).toBe(`synod: b.yaml:2: ${what} is also defined at a.yaml:1\n`);
  });

  it('reads each file once, and skips hidden and other files', async () => {
    const file = write('a.yaml', 'queues: {s: {maxRunning: 1}}', schedule('every: 1h'));
    for (const name of ['.github/ci.yaml', 'node_modules/a/package.json', 'notes.txt', 'synod.schema.json'])
      write(name, 'no job');
    symlinkSync(folder, join(folder, 'cycle'));
    await expect(cli.run('validate', folder, file)).resolves.toBe(0);
    expect(cli.io.stdout.text).toBe('1 file is valid\n');
  });

  it('refuses an empty folder and a missing file', async () => {
    await expect(cli.run('validate', folder)).resolves.toBe(2);
    await expect(cli.run('validate', join(folder, 'missing.yaml'))).resolves.toBe(2);
    expect(stderr()).toMatch(/has no \.yaml.*\n.*missing\.yaml can't be read/);
  });

  it('accepts a masked secret only in a schedule, where the cluster may have its value', async () => {
    const job = '{exec: {command: ls, env: {KEY: "[synod:secret]"}, secretEnv: [KEY]}}';
    await expect(cli.run('validate', write('a.yaml', `schedules: {s: {every: 1h, job: ${job}}}`))).resolves.toBe(0);
    await expect(cli.run('validate', write('b.yaml', job))).resolves.toBe(2);
  });

  it('accepts a schedule without a timing', async () => {
    await expect(cli.run('validate', write('a.yaml', 'schedules: {s: {job: {exec: ls}}}'))).resolves.toBe(0);
  });

  it('accepts each example without a notice', async () => {
    const examples = join(__dirname, '../../../../../examples');
    const names = readdirSync(examples, { recursive: true, encoding: 'utf8' }).filter(
      (name) => /\.(yaml|json)$/.test(name) && !/^(node-app|nestjs)\//.test(name) && !name.endsWith('tsconfig.json'),
    );
    expect(names.length).toBeGreaterThan(30);
    for (const name of names) {
      const text = readFileSync(join(examples, name), 'utf8');
      const io = cli.freshIo();
      const status = await cli.run('validate', '--strict', write(name, text));
      expect(status === 0 ? '' : io.stderr.text).toBe('');
    }
  });
});

describe('a notice', () => {
  const NEVER_TRUE = [
    'params: {target: {enum: [staging, production], default: staging}}',
    'jobs:',
    '  publish: {when: params.target == prod, exec: ls}',
  ];

  it.each(['validate', 'submit'])('is printed by %s with its file and line, and stops nothing', async (command) => {
    await expect(cli.run(command, write('a.yaml', ...NEVER_TRUE))).resolves.toBe(0);
    expect(stderr()).toMatch(/^synod: a\.yaml:3: step publish .*prod.*staging, production/);
  });

  it('fails validate --strict, and is listed in its JSON', async () => {
    await expect(cli.run('validate', '--strict', write('a.yaml', ...NEVER_TRUE), '--output', 'json')).resolves.toBe(2);
    expect(cli.printed()).toMatchObject({ valid: false, problems: [], notices: [expect.stringContaining('a.yaml:3')] });
  });

  it('names the schedule that a notification has lost, unless the files define no schedule', async () => {
    write('a.yaml', 'notifications:', '  ops:', '    to: mailto:ops@example.org', '    schedule: nightly');
    await expect(cli.run('validate', '--strict', folder)).resolves.toBe(0);
    write('b.yaml', 'schedules: {nightly2: {every: 1h, job: {exec: ls}}}');
    await expect(cli.run('validate', '--strict', folder)).resolves.toBe(2);
    expect(stderr()).toMatch(/a\.yaml:4: .*no schedule nightly .*write nightly2/);
  });

  it('about an until that has passed does not fail validate --strict', async () => {
    const file = write('a.yaml', schedule('every: 1h, until: 2020-01-01T12:00Z'));
    await expect(cli.run('validate', '--strict', file)).resolves.toBe(0);
    expect(stderr()).toContain('until has passed');
  });

  it('about a schedule in another file can be turned off', async () => {
    const lines = ['notifications:', '  ops:', '    to: mailto:ops@example.org', '    schedule: other # synod-ignore'];
    await expect(cli.run('validate', '--strict', write('a.yaml', schedule('every: 1h'), ...lines))).resolves.toBe(0);
  });

  it('is printed for a job from flags too', async () => {
    await expect(cli.run('submit', '--env', 'OUT=/data/${DAY}', '--', 'ls')).resolves.toBe(0);
    expect(stderr()).toContain('has ${DAY} in env.OUT');
  });
});

describe('submit', () => {
  it('warns of a name in two files, and sets both definitions', async () => {
    const files = ['a.yaml', 'b.yaml'].map((name) => write(name, 'queues: {mail: {maxRunning: 1}}'));
    await expect(cli.run('submit', ...files)).resolves.toBe(0);
    expect(stderr()).toContain('b.yaml:1: queue mail is also defined at a.yaml:1; the later definition replaces');
    expect(cli.cluster.changes).toHaveLength(2);
  });

  it('checks the idempotency key before it sets a queue', async () => {
    const file = write('a.yaml', 'queues: {q: {maxRunning: 1}}', 'jobs: [{exec: ls}]');
    await expect(cli.run('submit', file, '--idempotency-key', 'k'.repeat(5000))).resolves.toBe(2);
    expect(stderr()).toMatch(/^synod: a\.yaml: idempotencyKey: [^\n]*\n$/);
  });
});
