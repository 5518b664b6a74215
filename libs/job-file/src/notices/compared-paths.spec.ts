import type { JobSpec } from '@synod/client';
import { checkJobFiles } from '../check/check-job-files.js';
import { exportedFile } from '../write/exported-file.js';

const bundle = () => Promise.resolve({ sha256: 'a'.repeat(64) });

async function problemsOf(text: string): Promise<string[]> {
  const source = {
    nameOf: () => 'f',
    read: () => Promise.resolve(text),
    readIncluded: () => '',
    packer: { pack: bundle, load: bundle, readPayload: () => Promise.resolve(Buffer.alloc(0)) },
  };
  const { problems } = await checkJobFiles(source, ['f']);
  return problems.map(({ message }) => message);
}

const fileWith = (when: string) => `params: {day: {default: x}}
jobs:
  a: {exec: a}
  copy: {exec: b}
  3: {exec: b}
  branch: {exec: b, when: a == branch}
  last:
    exec: c
    forEach: [x]
    when: ${when}`;

it.each([
  ['a.rows == copy.rows', 'copy.rows'],
  ['a.rows!=copy.rows', 'copy.rows'],
  ['a.kind == "x" and not (a.rows = copy.rows)', 'copy.rows'],
  ['a.first == a.last', 'a.last'],
  ['a.day == params.day', 'params.day'],
  ['a.name == item.name', 'item.name'],
  ['a != copy', 'copy'],
])('a condition that compares with an unquoted path is refused at its line: %s', async (when, path) => {
  expect(await problemsOf(fileWith(when))).toEqual([
    expect.stringMatching(`^f:10: .*step last .* with the text "${path}".*put it in quotes`),
  ]);
});

it.each([
  'a.file == "copy.csv"',
  'a.file == data.csv',
  'a.file == last.csv',
  'a.url == copy.example.org/path',
  'a.mode == copy',
  'a == branch',
  'a.line == "to=copy.csv"',
  'a.version == 3.10',
  'a.rows == copy.rows # synod-ignore',
])('a condition that compares with a text is accepted: %s', async (when) => {
  expect(await problemsOf(fileWith(when))).toEqual([]);
});

it('a comparison of the order of two results is told to compare them in a step', async () => {
  expect(await problemsOf(fileWith('a.rows > copy.rows'))).toEqual([expect.stringContaining('two values in a step')]);
});

it.each(['yaml', 'json'] as const)(
  'a stored schedule with such a condition is exported as valid %s',
  async (format) => {
    const exec = { command: 'true' };
    const steps = [
      { name: 'a', job: { exec } },
      { name: 'b', job: { exec }, when: 'a.file == a.csv' },
    ];
    const job: JobSpec = { workflow: { steps: [{ name: 'nested', job: { workflow: { steps } } }] } };
    const spec = { timing: { everyMs: 60_000 }, overlap: 'skip', catchUp: 'latest', job } as const;
    const text = exportedFile([], [{ scheduleId: 'nightly', paused: false, spec }], format) ?? '';
    expect(text).toContain('a.file == a.csv');
    expect(await problemsOf(text)).toEqual([]);
  },
);
