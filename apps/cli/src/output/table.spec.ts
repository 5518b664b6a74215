import stringWidth from 'string-width';
import { printable } from '../text/printable.js';
import { painter } from './colours.js';
import { renderTable, type Column } from './table.js';

interface Row {
  readonly id: string;
  readonly task: string;
  readonly worker: string;
  readonly timeMs: string;
}

const columns: readonly Column<Row>[] = [
  { title: 'job', value: ({ id }) => id },
  { title: 'task', value: ({ task }) => task, shrinks: true },
  { title: 'worker', value: ({ worker }) => worker, dispensable: 1 },
  { title: 'submitted', value: ({ timeMs }) => `2026-11-22 ${timeMs}`, narrow: ({ timeMs }) => timeMs, dispensable: 2 },
];
const rows: readonly Row[] = [
  { id: 'j0000000000080000', task: 'tar --create --gzip --file backup.tgz /srv', worker: 'w1', timeMs: '17:21:29' },
  { id: 'j0000000000090000', task: 'echo 日本語日本語日本語', worker: 'worker-of-box', timeMs: '17:21:30' },
];
const plain = (_colour: string, text: string) => text;
const at = (width: number) =>
  renderTable(columns, rows, { isTTY: true, columns: width, write: () => true }, plain)
    .trimEnd()
    .split('\n');

describe('a table', () => {
  it.each([100, 40])("stays aligned around a job's codes, and keeps only its own colours (%i columns)", (width) => {
    const terminal = { isTTY: true, columns: width, write: () => true };
    const paint = painter(terminal, {});
    const painted: readonly Column<string>[] = [
      { title: 'task', value: (task) => paint('red', task), shrinks: true },
      { title: 'end', value: () => 'END' },
    ];
    const tasks = ['a\u001b[8m\u001b[2J\nb', `日本語😀\u009b${'x'.repeat(50)}`];
    const lines = printable(renderTable(painted, tasks, terminal, paint))
      .trimEnd()
      .split('\n');
    expect(lines).toHaveLength(3);
    expect(new Set(lines.map((line) => stringWidth(line))).size).toBe(1);
    expect(lines[1]).toContain('\u001b[31ma\ufffd[2J b\u001b[39m');
    expect(lines[2]).toContain('\u001b[39m');
  });

  it('in a pipe has everything, however long', () => {
    const text = renderTable(columns, rows, { write: () => true }, plain);
    for (const row of rows) expect(text).toContain(row.task);
    expect(text).toContain('2026-11-22 17:21:29');
  });

  it.each([20, 30, 40, 50, 60, 80, 100, 120])('is never wider than a terminal of %d columns', (width) => {
    // In a narrow terminal, each row is printed as a block of lines instead of as a table. Such blocks may exceed the
    // width, so check the width only for real tables.
    const lines = at(width);
    if (lines[0]?.startsWith('JOB ') === true)
      for (const line of lines) expect(stringWidth(line)).toBeLessThanOrEqual(width);
    else expect(width).toBeLessThan(40);
  });

  it('truncates columns, then shortens times, then drops columns and names them', () => {
    expect(at(90)[1]).toMatch(/^j0000000000080000 {2}tar --create.*… {2}w1 +2026-11-22 17:21:29$/);
    expect(at(66)[1]).toMatch(/^j0000000000080000 {2}tar --create.*… {2}w1 +17:21:29$/);
    expect(at(50)[0]).toMatch(/^JOB +TASK +SUBMITTED$/);
    expect(at(50).at(-1)).toBe('no room for: worker (--output json has all)');
    expect(at(30).slice(-2)).toEqual(['no room for: worker, submitted', '(--output json has all)']);
    expect(at(62).at(-1)).toMatch(/^j/);
  });

  it('gives each row lines of its own where no table fits', () => {
    expect(at(20).slice(0, 6)).toEqual([
      'job        j0000000000080000',
      'task       tar --create --gzip --file backup.tgz /srv',
      'worker     w1',
      'submitted  2026-11-22 17:21:29',
      '',
      'job        j0000000000090000',
    ]);
  });

  it('truncates between wide characters, and ends a colour before the ellipsis', () => {
    const terminal = { isTTY: true, columns: 19, write: () => true };
    const paint = painter(terminal, {});
    const painted: readonly Column<string>[] = [
      { title: 'task', value: (task) => `${paint('red', task)} tail`, shrinks: true },
      { title: 'end', value: () => '1', align: 'right' },
    ];
    const lines = printable(renderTable(painted, ['日本語'.repeat(5), 'e\u0301'.repeat(20)], terminal, paint)).split(
      '\n',
    );
    expect(lines[1]).toBe('\u001b[31m日本語日本語\u001b[39m…     1');
    expect(lines[2]).toBe(`\u001b[31m${'e\u0301'.repeat(13)}\u001b[39m…    1`);
  });

  it('prints more rows than a call can have arguments, and computes each value once', () => {
    let calls = 0;
    const counted: Column<number> = { title: 'number', value: () => String((calls += 1)), shrinks: true };
    const many = Array.from({ length: 150_000 }, (_, index) => index);
    const text = renderTable([counted], many, { isTTY: true, columns: 5, write: () => true }, plain);
    expect(calls).toBe(many.length);
    expect(text.endsWith('150000\n')).toBe(true);
  });

  it('counts wide characters as the terminal does', () => {
    const [, , line = ''] = at(120);
    expect(stringWidth(line.slice(0, line.indexOf('worker-of-box')))).toBe(
      stringWidth(at(120)[1]?.split('w1 ')[0] ?? ''),
    );
  });
});
