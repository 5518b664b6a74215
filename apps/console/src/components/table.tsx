import type { ComponentChildren as Children } from 'preact';
import { useState } from 'preact/hooks';
import { number } from '../text/format.js';

const ROWS_AT_ONCE = 100;

export interface Column<Row> {
  readonly title: string;
  readonly cell: (row: Row) => Children;
  /**
   * The column's style. Three styles matter on a phone, where each table row is shown as a stack of lines: `lead` makes
   * the column the first line, `bare` omits the column's title, and `extra` hides the column.
   */
  readonly variant?: 'lead' | 'lead wide' | 'bare' | 'extra' | 'number' | 'buttons';
}

interface Props<Row> {
  readonly label: string;
  readonly rows: readonly Row[];
  readonly columns: readonly Column<Row>[];
  readonly keyOf: (row: Row, index: number) => string | number;
  readonly empty?: string;
}

export function Table<Row>({ label, rows, columns, keyOf, empty }: Props<Row>) {
  const [shown, setShown] = useState(ROWS_AT_ONCE);
  if (rows.length === 0) return <p class="empty">{empty}</p>;
  return (
    <>
      <table aria-label={label}>
        <thead>
          <tr>
            {columns.map(({ title, variant }) => (
              <th key={title} scope="col" class={variant}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.slice(0, shown).map((row, index) => (
            <tr key={keyOf(row, index)}>
              {columns.map(({ title, cell, variant }) => (
                <td key={title} class={variant} data-title={title}>
                  {cell(row) || null}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rows.length > shown && (
        <button onClick={() => setShown(shown + ROWS_AT_ONCE)}>Show more ({number(rows.length - shown)} left)</button>
      )}
    </>
  );
}
