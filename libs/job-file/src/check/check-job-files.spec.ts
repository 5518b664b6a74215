import { TypedError } from '@synod/base';
import { decodeText } from '@synod/config';
import { parseJobFile } from '../read/job-file.js';
import { checkJobFiles } from './check-job-files.js';

function refuse(): never {
  throw new TypedError({ code: 'refused' }, 'refused');
}

/** Checks one file, whose name could be mistaken for a file and a line. */
async function check(content: string) {
  const source = {
    nameOf: () => 'a:9',
    read: () => Promise.resolve(decodeText(Buffer.from(content), 'a:9')),
    packer: { pack: refuse, load: refuse, readPayload: refuse },
  };
  const { problems, duplicates } = await checkJobFiles(source, ['path']);
  return [...problems, ...duplicates];
}

const MALFORMED = [
  ['broken YAML', '- exec: a\n- exec: *b', 2],
  ['an unknown key', 'exec: a\n\nqueu: b', 3],
  ['an invalid duration', 'exec: a\ntimeout: soon', 2],
  ['an invalid boolean', 'exec: a\nbroadcast: maybe', 2],
  ['a file without jobs', '', undefined],
] as const;

describe('a mistake in a job file', () => {
  it.each(MALFORMED)('is thrown with its file and line: %s', (_what, text, line) => {
    const facts = { code: 'fileMalformed', file: 'a:9', line };
    expect(() => parseJobFile(text, 'a:9')).toThrow(expect.objectContaining({ name: 'JobFileError', facts }) as Error);
  });

  it.each([
    ...MALFORMED,
    ['content that is no text', 'exec: a\n\0', 2],
    ['files that the packer refuses', 'exec: a\nfiles: [b]', 2],
    ['a job that the cluster would refuse', 'exec: a\npriority: 5000000', 2],
    ['a schedule that the cluster would refuse', 'schedules:\n  s:\n    cron: never\n    job: {exec: a}', 3],
    ['a name that is defined twice', 'queues: {a: {}}\n---\nqueues: {a: {}}', 3],
    ['a key that the cluster would refuse', `idempotencyKey: ${'k'.repeat(5_000)}\njobs: [{exec: a}]`, undefined],
  ] as const)('is reported with its file and line: %s', async (_what, text, line) => {
    expect(await check(text)).toEqual([{ file: 'a:9', line, message: expect.any(String) as unknown }]);
  });
});

const LOOPS = 'jobs: {a: {exec: a, array: 8000}, b: {exec: b, forEach: a}, c: {exec: c, needs: [b]}}';

it.each([LOOPS, `schedules: {s: {every: 1h, ${LOOPS}}}`])(
  'a workflow with too many items gets a warning that fails no check: %s',
  async (text) => {
    const packer = { pack: refuse, load: refuse, readPayload: refuse };
    const checked = await checkJobFiles({ nameOf: () => 'f', read: () => Promise.resolve(text), packer }, ['f']);
    expect(checked).toMatchObject({ problems: [], notices: [], reminders: [expect.stringContaining('16000 items')] });
  },
);
