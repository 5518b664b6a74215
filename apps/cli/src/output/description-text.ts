import stringWidth from 'string-width';
import { fittedText } from './cell.js';
import type { Column } from './table.js';

/** Lists cut a description to this many columns, in a pipe too, so that one long text doesn't pad every row. */
const MAX_LISTED_WIDTH = 60;

/** Returns the label and value of the line that shows a description, or no line if there is none. */
export function descriptionLines(description = '', label = 'about'): [string, string][] {
  const text = inOneLine(description);
  return text === '' ? [] : [[label, text]];
}

/** Returns the column of descriptions, or no column if it would be empty. */
export function descriptionColumns<Row>(
  rows: readonly Row[],
  descriptionOf: (row: Row) => string | undefined,
): Column<Row>[] {
  if (!rows.some(descriptionOf)) return [];
  const value = (row: Row) => listedDescription(descriptionOf(row)) || '-';
  return [{ title: 'description', value, shrinks: true, dispensable: 6 }];
}

export function listedDescription(description = ''): string {
  const text = inOneLine(description);
  const width = stringWidth(text);
  return width > MAX_LISTED_WIDTH ? fittedText({ text, width }, MAX_LISTED_WIDTH).trimEnd() : text;
}

function inOneLine(text: string): string {
  return text.replaceAll(/\s+/g, ' ').trim();
}
