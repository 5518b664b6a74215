import type { Row } from './report.js';

const FIGURE = new Intl.NumberFormat('en-US', { minimumSignificantDigits: 3, maximumSignificantDigits: 3 });

/**
 * Formats the rows that compare contenders as Markdown. Each scenario becomes a table with a line for each contender
 * and a column for each metric.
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
  const headings = distinct(rows.map(headingOf));
  const lines = distinct(rows.map(({ contender }) => contender)).map((contender) => {
    const figures = headings.map((heading) => {
      const row = rows.find((it) => it.contender === contender && headingOf(it) === heading);
      return row === undefined ? '' : figureOf(row);
    });
    return `| ${[contender, ...figures].join(' | ')} |`;
  });
  return [`| ${[title, ...headings].join(' | ')} |`, `|---|${'---:|'.repeat(headings.length)}`, ...lines].join('\n');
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
