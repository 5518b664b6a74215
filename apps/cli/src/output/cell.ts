import stringWidth from 'string-width';
import { COLOUR_CODE, printableLine } from '../text/printable.js';

/** A table's text on one line, with the number of terminal columns that it takes. */
export interface Cell {
  readonly text: string;
  readonly width: number;
}

const ELLIPSIS = '…';
/** Splits a text into its visible parts, with the colour codes between them at the odd indexes. */
const AROUND_COLOUR_CODES = new RegExp(`(${COLOUR_CODE.source})`, 'u');
/** Matches a character with its combining marks. */
const CHARACTER = /.\p{M}*/gsu;

/** Cleans a value, and then measures it. */
export function cellOf(value: string): Cell {
  const text = printableLine(value);
  return { text, width: stringWidth(text) };
}

/** Pads or truncates a cell to exactly `width` terminal columns. */
export function fittedText(cell: Cell, width: number, align: 'left' | 'right' = 'left'): string {
  const shown = cell.width > width ? truncated(cell.text, width) : cell;
  const padding = ' '.repeat(width - shown.width);
  return align === 'left' ? shown.text + padding : padding + shown.text;
}

/** Keeps all colour codes, so that a colour that has begun also ends. */
function truncated(text: string, maxWidth: number): Cell {
  let kept = '';
  let width = ELLIPSIS.length;
  let isCut = false;
  for (const [index, part] of text.split(AROUND_COLOUR_CODES).entries()) {
    if (index % 2 === 1) kept += part;
    else if (!isCut) {
      const beginning = beginningOf(part, maxWidth - width);
      kept += beginning.text;
      width += beginning.width;
      isCut = beginning.text !== part;
    }
  }
  return { text: kept + ELLIPSIS, width };
}

function beginningOf(plainText: string, maxWidth: number): Cell {
  const characters = plainText.match(CHARACTER)?.slice(0, maxWidth) ?? [];
  for (;;) {
    const text = characters.join('');
    const width = stringWidth(text);
    if (width <= maxWidth) return { text, width };
    characters.pop();
  }
}
