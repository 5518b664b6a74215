import type { Sink } from '../io/io.js';
import { withOwnCodes } from '../text/printable.js';
import { cellOf, fittedText, type Cell } from './cell.js';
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

/** A column with its cell for each row, and the width at which it is printed. */
interface FilledColumn<Row> extends Column<Row> {
  readonly cells: readonly Cell[];
  readonly width: number;
}

type Layout<Row> = readonly FilledColumn<Row>[];

const GAP = 2;
/**
 * The width, in characters, to which columns shrink first when a table is too wide. If the table still doesn't fit
 * after its optional columns are dropped, columns shrink further, to `NARROWEST`.
 */
const READABLE = 14;
const NARROWEST = 8;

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
  const natural = columns.map((column) => filled(column, rows));
  if (sink.isTTY !== true) return tableText(natural, rows, paint);
  const terminal = sink.columns ?? 80;
  const fitting = fittingLayout(natural, rows, terminal);
  if (fitting === undefined) return recordsText(natural, rows, paint);
  return tableText(fitting, rows, paint) + leftOutText(columns, fitting, terminal, paint);
}

function filled<Row>(column: Column<Row>, rows: readonly Row[]): FilledColumn<Row> {
  const cells = rows.map((row) => cellOf(column.value(row)));
  const width = cells.reduce((widest, cell) => Math.max(widest, cell.width), column.title.length);
  return { ...column, cells, width };
}

function fittingLayout<Row>(natural: Layout<Row>, rows: readonly Row[], terminal: number): Layout<Row> | undefined {
  const whole = fit(natural, terminal, READABLE);
  if (whole !== undefined) return whole;
  const shorter = natural.map((column) => (column.narrow ? filled({ ...column, value: column.narrow }, rows) : column));
  const leftOut = natural
    .map(({ dispensable }) => dispensable ?? Infinity)
    .filter((rank) => rank !== Infinity)
    .sort((left, right) => left - right);
  const fewer = leftOut.map((rank) => shorter.filter(({ dispensable = Infinity }) => dispensable > rank));
  for (const some of [shorter, ...fewer]) {
    const fitted = fit(some, terminal, READABLE);
    if (fitted !== undefined) return fitted;
  }
  return fit(fewer.at(-1) ?? shorter, terminal, NARROWEST);
}

/**
 * Makes the table fit the terminal by repeatedly taking one character from the widest column that may shrink. No column
 * shrinks below `least` characters. Returns undefined if the table still doesn't fit.
 */
function fit<Row>(columns: Layout<Row>, terminal: number, least: number): Layout<Row> | undefined {
  const widths = columns.map(({ width }) => width);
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
  return columns.map((column, index) => ({ ...column, width: widths[index] ?? 0 }));
}

function tableText<Row>(columns: Layout<Row>, rows: readonly Row[], paint: Paint): string {
  const head = lineText(columns, ({ title }) => cellOf(paint('bold', title.toUpperCase())));
  const lines = rows.map((_row, index) => lineText(columns, ({ cells }) => cells[index] as Cell));
  return withOwnCodes(head + lines.join(''));
}

function lineText<Row>(columns: Layout<Row>, cellIn: (column: FilledColumn<Row>) => Cell): string {
  const texts = columns.map((column) => fittedText(cellIn(column), column.width, column.align));
  return `${texts.join(' '.repeat(GAP)).trimEnd()}\n`;
}

function leftOutText<Row>(columns: readonly Column<Row>[], shown: Layout<Row>, terminal: number, paint: Paint): string {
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
function recordsText<Row>(columns: Layout<Row>, rows: readonly Row[], paint: Paint): string {
  const width = Math.max(...columns.map(({ title }) => title.length));
  const record = (index: number) =>
    columns
      .map(({ title, cells }) => `${paint('bold', title.padEnd(width))}  ${withOwnCodes(cells[index]?.text ?? '')}\n`)
      .join('');
  return rows.map((_row, index) => record(index)).join('\n');
}
