// An action often removes its own button: Resume becomes Pause, and an approved step leaves its list. The browser then
// drops the focus, and a person with a keyboard or a screen reader has to find the place again.

/** The position of an element among its siblings. */
interface Place {
  readonly parent: Element;
  readonly index: number;
}

/** The position of the last focused element, followed by the position of each of its ancestors. */
let trail: readonly Place[] = [];
let focused: Element | undefined;

/** Whenever the focused element is removed, gives the focus to what stands in its place. */
export function keepFocus(): void {
  document.addEventListener('focusin', rememberFocus);
  new MutationObserver(onMutations).observe(document.body, { childList: true, subtree: true });
}

function rememberFocus(): void {
  const element = document.activeElement;
  focused = element === document.body ? undefined : (element ?? undefined);
  // After a dialog or a toast, the focus returns to where it was in the page.
  if (focused?.closest('dialog, .toast') === null) trail = trailOf(focused);
}

function trailOf(element: Element): Place[] {
  const parent = element.parentElement;
  if (parent === null || parent === document.body) return [];
  return [{ parent, index: [...parent.children].indexOf(element) }, ...trailOf(parent)];
}

function onMutations(records: readonly MutationRecord[]): void {
  if (document.activeElement === document.body && focused !== undefined) {
    const lost = focused;
    const wasTakenOut = records.some(({ removedNodes }) => [...removedNodes].some((node) => node.contains(lost)));
    // Sorting a list takes its rows out, and puts them back.
    if (!lost.isConnected || wasTakenOut) [lost, ...successors()].some(tryFocus);
  }
  rememberFocus();
}

/** For each ancestor that is left, the child that is now at the remembered position, or else its last child. */
function successors(): Element[] {
  return trail
    .filter(({ parent }) => parent.isConnected)
    .flatMap(({ parent, index }) => parent.children[index] ?? parent.lastElementChild ?? []);
}

/** Focuses an element without scrolling, and returns whether that has worked. */
function tryFocus(element: Element): boolean {
  if (!(element instanceof HTMLElement) || !element.isConnected) return false;
  const needsTabIndex = element.tabIndex < 0 && !element.hasAttribute('tabindex');
  if (needsTabIndex) element.tabIndex = -1;
  element.focus({ preventScroll: true });
  const hasFocus = document.activeElement === element;
  const restore = () => needsTabIndex && element.removeAttribute('tabindex');
  if (hasFocus) element.addEventListener('blur', restore, { once: true });
  else restore();
  return hasFocus;
}
