import type { Attempt, Job, SynodClient } from '../../index.js';
import { warn } from '../errors.js';
import type { RowLine } from './envelope.js';
import { warnOfDroppedStacks, warnOfLongFailure } from './failures.js';
import { GAP, clearedNote, lineOfRow, readRows } from './log-lines.js';

jest.mock('../errors.js', () => ({ warn: jest.fn() }));
beforeEach(() => jest.mocked(warn).mockClear());

const LONG = `${'x'.repeat(4_090)}\nlast\n`;

function anAttempt(attempt: number, log: string, state = 'failed'): Attempt {
  return { attempt, state, startedAtMs: 1, finishedAtMs: 2, message: '', stdoutTail: Buffer.from(log) } as never;
}

/** Reads the rows of these attempts. A long log is served as its end, which starts within a line. */
function rowsOf(attempts: Attempt[], keepLogs?: number, lateRows: RowLine[] = []): Promise<string[]> {
  const logs = () => [{ stream: 'stdout', truncated: true, data: Buffer.from(LONG) }];
  return readRows({ logs } as unknown as SynodClient, { jobId: 'j', attempts }, lateRows, keepLogs);
}

it.each([
  ['the start of a long log', [anAttempt(1, LONG)], [GAP, 'last']],
  ['the end of a long log', [anAttempt(1, `${LONG}more\n`)], [GAP, 'last', GAP]],
  ['the attempts that a record has dropped', [anAttempt(2, 'last\n')], [GAP, 'last']],
  ['the last rows of a worker that died', [anAttempt(1, '', 'lost')], [GAP, 'last', GAP]],
])('a read that lacks %s marks the gap, warns, and returns only whole rows', async (_, attempts, rows) => {
  expect(await rowsOf(attempts)).toEqual(rows);
  expect(warn).toHaveBeenCalledTimes(1);
});

it('a read does not warn of missing rows that keepLogs or clearLogs would have dropped', async () => {
  expect(await rowsOf([anAttempt(2, LONG)], 1)).toEqual(['last']);
  expect(await rowsOf([anAttempt(2, LONG), anAttempt(3, `${clearedNote(0)}\nnew\n`)])).toEqual(['new']);
  expect(warn).not.toHaveBeenCalled();
});

it('late rows follow the rows of their attempts, and a later attempt can clear them', async () => {
  const lateRows = [0, 1].map((attempt) => ({ attempt, line: `after ${attempt}` }));
  const first = anAttempt(1, 'one\n');
  expect(await rowsOf([first, anAttempt(2, 'two\n')], 0, lateRows)).toEqual(['after 0', 'one', 'after 1', 'two']);
  expect(await rowsOf([first, anAttempt(2, `${clearedNote(1)}\n`)], 0, lateRows)).toEqual(['after 1']);
});

it('a row that no log can hold is cut, says so, and causes a warning', () => {
  expect(lineOfRow('x'.repeat(200_000))).toHaveLength(200_000);
  expect(warn).not.toHaveBeenCalled();
  expect(JSON.parse(lineOfRow('\n'.repeat(200_000)))).toMatch(/^\n{40000} .* is cut\.$/);
  expect(warn).toHaveBeenCalledTimes(1);
});

it('an error causes a warning only if its message or its stack is cut', () => {
  warnOfLongFailure('x'.repeat(2_000), 'x'.repeat(3_999));
  expect(warn).not.toHaveBeenCalled();
  warnOfLongFailure('x'.repeat(2_001), 'x'.repeat(4_000));
  expect(warn).toHaveBeenCalledTimes(2);
});

it('dropped attempts cause a warning only if their stacks are wanted', () => {
  const job = { attempts: [anAttempt(5, '')] } as unknown as Job;
  warnOfDroppedStacks(job, 1, Infinity);
  warnOfDroppedStacks(job, 5, 1);
  expect(warn).not.toHaveBeenCalled();
  warnOfDroppedStacks(job, 5, 2);
  expect(warn).toHaveBeenCalledTimes(1);
});
