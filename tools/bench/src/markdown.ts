import type { Row } from './report.js';

const FIGURE = new Intl.NumberFormat('en-US', { minimumSignificantDigits: 3, maximumSignificantDigits: 3 });
const MAX_METRIC_COLUMNS = 8;

/**
 * Formats the rows that compare contenders as Markdown. Each scenario becomes a table with a line for each contender
 * and a column for each metric, or the other way round if it has too many metrics for that.
 */
export function formatMarkdown(rows: readonly Row[]): string {
  const compared = rows.filter(({ contender }) => contender !== undefined);
  const tables = distinct(compared.map(({ scenario }) => scenario)).map((name) =>
    formatTable(
      name,
      compared.filter(({ scenario }) => scenario === name),
    ),
  );
  return tables.join('\n\n');
}

function formatTable(title: string, rows: readonly Row[]): string {
  const hasManyMetrics = distinct(rows.map(headingOf)).length > MAX_METRIC_COLUMNS;
  const lineOf = hasManyMetrics ? headingOf : contenderOf;
  const columnOf = hasManyMetrics ? contenderOf : headingOf;
  const columns = distinct(rows.map(columnOf));
  const lines = distinct(rows.map(lineOf)).map((line) => {
    const figures = columns.map((column) => {
      const row = rows.find((it) => lineOf(it) === line && columnOf(it) === column);
      return row === undefined ? '' : figureOf(row);
    });
    return `| ${[line, ...figures].join(' | ')} |`;
  });
  return [`| ${[title, ...columns].join(' | ')} |`, `|---|${'---:|'.repeat(columns.length)}`, ...lines].join('\n');
}

function contenderOf({ contender = '' }: Row): string {
  return contender;
}

function figureOf({ value, spread }: Row): string {
  if (spread === undefined) return FIGURE.format(value);
  return `${FIGURE.format(value)} (${spread.map((end) => FIGURE.format(end)).join(' to ')})`;
}

function headingOf({ metric, unit }: Row): string {
  return `${metric} (${unit})`;
}

function distinct<T>(values: readonly T[]): T[] {
  return [...new Set(values)];
}
