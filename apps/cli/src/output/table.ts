import Table from 'cli-table3';
import stringWidth from 'string-width';
import type { Sink } from '../io/io.js';
import { printableLine, withOwnCodes } from '../text/printable.js';
import type { Paint } from './colours.js';

export interface Column<Row> {
  readonly title: string;
  readonly value: (row: Row) => string;
  readonly align?: 'left' | 'right';
  /** Whether this column may be truncated when the terminal is too narrow. */
  readonly shrinks?: boolean;
  /** A shorter form of the value, used when the table doesn't fit the terminal. */
  readonly narrow?: (row: Row) => string;
  /**
   * If set, the column may be omitted when the terminal is too narrow. Columns with lower values are omitted first. A
   * line below the table names the omitted columns.
   */
  readonly dispensable?: number;
}

/** The columns to print, with their cell texts and widths. Cells are cleaned before they are measured. */
interface Layout<Row> {
  readonly columns: readonly Column<Row>[];
  readonly cells: readonly (readonly string[])[];
  readonly widths: readonly number[];
}

const GAP = 2;
/**
 * The width, in characters, to which columns shrink first when a table is too wide. If the table still doesn't fit
 * after its optional columns are dropped, columns shrink further, to `NARROWEST`.
 */
const READABLE = 14;
const NARROWEST = 8;

const NO_BORDERS = Object.fromEntries(
  ['top', 'top-mid', 'top-left', 'top-right', 'bottom', 'bottom-mid', 'bottom-left', 'bottom-right']
    .concat(['left', 'left-mid', 'mid', 'mid-mid', 'right', 'right-mid', 'middle'])
    .map((part) => [part, '']),
);

/**
 * Renders a borderless table. In a pipe, nothing is truncated. On a terminal, the table is fitted to the width: first
 * columns shrink, then they use shorter values, then some are dropped. If it still doesn't fit, each row is printed as
 * a block of lines.
 */
export function renderTable<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  sink: Sink,
  paint: Paint,
): string {
  if (sink.isTTY !== true) return tableText(layout(columns, rows), paint);
  const terminal = sink.columns ?? 80;
  const fitting = fittingLayout(columns, rows, terminal);
  if (fitting === undefined) return recordsText(layout(columns, rows), paint);
  return tableText(fitting, paint) + leftOutText(columns, fitting, terminal, paint);
}

function layout<Row>(columns: readonly Column<Row>[], rows: readonly Row[]): Layout<Row> {
  const cells = rows.map((row) => columns.map(({ value }) => printableLine(value(row))));
  const widths = columns.map(({ title }, index) =>
    Math.max(title.length, ...cells.map((line) => stringWidth(line[index] ?? ''))),
  );
  return { columns, cells, widths };
}

function fittingLayout<Row>(
  columns: readonly Column<Row>[],
  rows: readonly Row[],
  terminal: number,
): Layout<Row> | undefined {
  const shorter = columns.map((column) => ({ ...column, value: column.narrow ?? column.value }));
  const leftOut = columns
    .map(({ dispensable }) => dispensable ?? Infinity)
    .filter((rank) => rank !== Infinity)
    .sort((left, right) => left - right);
  const fewer = leftOut.map((rank) => shorter.filter(({ dispensable = Infinity }) => dispensable > rank));
  const last = fewer.at(-1) ?? shorter;
  for (const some of [columns, shorter, ...fewer]) {
    const fitted = fit(layout(some, rows), terminal, READABLE);
    if (fitted !== undefined) return fitted;
  }
  return fit(layout(last, rows), terminal, NARROWEST);
}

/**
 * Makes the table fit the terminal by repeatedly taking one character from the widest column that may shrink. No column
 * shrinks below `least` characters. Returns undefined if the table still doesn't fit.
 */
function fit<Row>(natural: Layout<Row>, terminal: number, least: number): Layout<Row> | undefined {
  const { columns } = natural;
  const widths = [...natural.widths];
  const total = () => widths.reduce((sum, width) => sum + width + GAP, 0) - GAP;
  while (total() > terminal) {
    let widest = -1;
    columns.forEach(({ shrinks, title }, index) => {
      const width = widths[index] ?? 0;
      const mayShrink = shrinks === true && width > Math.max(least, title.length);
      if (mayShrink && width > (widths[widest] ?? 0)) widest = index;
    });
    if (widest === -1) return undefined;
    widths[widest] = (widths[widest] ?? 0) - 1;
  }
  return { ...natural, widths };
}

function tableText<Row>({ columns, cells, widths }: Layout<Row>, paint: Paint): string {
  const table = new Table({
    chars: NO_BORDERS,
    head: columns.map(({ title }) => printableLine(paint('bold', title.toUpperCase()))),
    colWidths: widths.map((width) => width + GAP),
    colAligns: columns.map(({ align }) => align ?? 'left'),
    style: { head: [], border: [], 'padding-left': 0, 'padding-right': GAP },
  });
  table.push(...cells.map((line) => [...line]));
  const lines = table.toString().split('\n');
  return withOwnCodes(lines.map((line) => `${line.trimEnd()}\n`).join(''));
}

function leftOutText<Row>(
  columns: readonly Column<Row>[],
  { columns: shown }: Layout<Row>,
  terminal: number,
  paint: Paint,
): string {
  const titles = new Set(shown.map(({ title }) => title));
  const leftOut = columns.filter(({ title }) => !titles.has(title)).map(({ title }) => title);
  if (leftOut.length === 0) return '';
  const lines = wrapped(`no room for: ${leftOut.join(', ')} (--output json has all)`, terminal);
  return lines.map((line) => `${paint('dim', line)}\n`).join('');
}

/** Wraps text at spaces. A word longer than the width gets a line of its own. */
function wrapped(text: string, width: number): string[] {
  const lines: string[] = [];
  let line = '';
  for (const word of text.split(' ')) {
    if (line !== '' && line.length + 1 + word.length > width) {
      lines.push(line);
      line = word;
    } else line = line === '' ? word : `${line} ${word}`;
  }
  return [...lines, line];
}

/** Prints each row as a block of `title value` lines, for terminals that are too narrow for a table. */
function recordsText<Row>({ columns, cells }: Layout<Row>, paint: Paint): string {
  const width = Math.max(...columns.map(({ title }) => title.length));
  const record = (line: readonly string[]) =>
    columns
      .map(({ title }, index) => `${paint('bold', title.padEnd(width))}  ${withOwnCodes(line[index] ?? '')}\n`)
      .join('');
  return cells.map(record).join('\n');
}
