/** The most characters of a list in a table's cell. Tables in pipes aren't cut, so only this bounds their width. */
const MAX_CELL_CHARACTERS = 36;
/** The width to which long lists are wrapped. With its field's name, such a list fits a terminal of 80 columns. */
const WRAPPED_CHARACTERS = 65;

/** Whether a table's cell has room for all of the items. */
export function fitsCell(items: readonly string[], separator = ','): boolean {
  return items.join(separator).length <= MAX_CELL_CHARACTERS;
}

/** Formats a list for a table's cell: the first item, as many others as fit, and the number of the rest. */
export function listCell(items: readonly string[], separator = ','): string {
  if (items.length === 0) return '-';
  let shown = 1;
  while (shown < items.length && fitsCell(items.slice(0, shown + 1), separator)) shown += 1;
  const rest = items.length - shown;
  return items.slice(0, shown).join(separator) + (rest > 0 ? ` +${rest}` : '');
}

/** Formats a whole list on as many lines as it needs. Each further line starts with `indent` spaces. */
export function wrappedList(items: readonly string[], indent: number): string {
  const lines: string[] = [];
  for (const item of items) {
    const last = lines.at(-1);
    const longer = `${last}, ${item}`;
    if (last !== undefined && longer.length < WRAPPED_CHARACTERS) lines[lines.length - 1] = longer;
    else lines.push(item);
  }
  return lines.join(`,\n${' '.repeat(indent)}`) || '-';
}
