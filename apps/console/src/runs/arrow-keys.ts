/**
 * Handles the arrow keys, Home and End in a group of links that have the attributes `data-row` and `data-column`. Such
 * a group needs only one tab stop.
 */
export function moveFocus(event: KeyboardEvent): void {
  if (event.altKey || event.ctrlKey || event.metaKey) return;
  const group = event.currentTarget as HTMLElement;
  const from = event.target as HTMLElement;
  const axis = event.key === 'ArrowUp' || event.key === 'ArrowDown' ? 'column' : 'row';
  const line = [...group.querySelectorAll<HTMLElement>(`[data-${axis}="${from.dataset[axis]}"]`)];
  const at = line.indexOf(from);
  const targets: Readonly<Record<string, number>> = {
    ArrowLeft: at - 1,
    ArrowUp: at - 1,
    ArrowRight: at + 1,
    ArrowDown: at + 1,
    Home: 0,
    End: line.length - 1,
  };
  const to = line[targets[event.key] ?? -1];
  if (to === undefined) return;
  event.preventDefault();
  to.focus();
}
