import { signal } from '@preact/signals';
import { withQuery, type Query } from '../api/paths.js';

export const address = signal(new URL(location.href));

export function navigate(to: string): void {
  if (to !== location.pathname + location.search) history.pushState(null, '', to);
  if (location.pathname !== address.peek().pathname) scrollTo(0, 0);
  address.value = new URL(location.href);
}

/** Returns a query parameter of the current URL, or an empty string if it is absent. */
export function parameter(name: string): string {
  return address.value.searchParams.get(name) ?? '';
}

/** Returns the current page's URL with some query parameters changed. */
export function here(changes: Query): string {
  const { pathname, searchParams } = address.value;
  const kept = Object.fromEntries([...searchParams.keys()].map((name) => [name, searchParams.getAll(name)]));
  return withQuery(pathname, { ...kept, ...changes });
}

/**
 * Handles internal links without a page load, so that navigation still works if the coordinator that served the page
 * dies.
 */
export function followLinks(): void {
  addEventListener('popstate', () => (address.value = new URL(location.href)));
  document.addEventListener('click', (event) => {
    const to = (event.target as Element).closest('a')?.getAttribute('href');
    if (!to?.startsWith('/') || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(to);
  });
}
