export interface ChangedLine {
  readonly sign: '-' | '+';
  readonly text: string;
}

/** The largest table that is filled to find the common lines. Beyond it, too many lines count as changed. */
const MAX_TABLE_CELLS = 4_000_000;

/** Returns the lines to remove from `before` and to add to it to get `after`, in order. */
export function changedLines(before: readonly string[], after: readonly string[]): ChangedLine[] {
  const head = commonLength(before, after);
  const tail = commonLength(before.slice(head).reverse(), after.slice(head).reverse());
  const left = before.slice(head, before.length - tail);
  const right = after.slice(head, after.length - tail);
  const common = left.length * right.length > MAX_TABLE_CELLS ? () => 0 : longestCommonLengths(left, right);
  const lines: ChangedLine[] = [];
  let row = 0;
  let column = 0;
  while (row < left.length || column < right.length) {
    const removed = left[row];
    const added = right[column];
    if (removed === added) {
      row += 1;
      column += 1;
    } else if (removed !== undefined && (added === undefined || common(row + 1, column) >= common(row, column + 1))) {
      lines.push({ sign: '-', text: removed });
      row += 1;
    } else {
      lines.push({ sign: '+', text: added ?? '' });
      column += 1;
    }
  }
  return lines;
}

function commonLength(left: readonly string[], right: readonly string[]): number {
  const firstDifferent = left.findIndex((line, index) => line !== right[index]);
  return firstDifferent === -1 ? left.length : firstDifferent;
}

/** Returns a function that gives the length of the longest common subsequence of the lines from two positions on. */
function longestCommonLengths(left: readonly string[], right: readonly string[]) {
  const width = right.length + 1;
  const table = new Uint32Array((left.length + 1) * width);
  const at = (row: number, column: number): number => table[row * width + column] ?? 0;
  for (let row = left.length - 1; row >= 0; row -= 1) {
    for (let column = right.length - 1; column >= 0; column -= 1) {
      table[row * width + column] =
        left[row] === right[column] ? at(row + 1, column + 1) + 1 : Math.max(at(row + 1, column), at(row, column + 1));
    }
  }
  return at;
}
