import { signal } from '@preact/signals';
import { withQuery, type Query } from '../api/paths.js';

export const address = signal(new URL(location.href));

export function navigate(to: string): void {
  if (to !== location.pathname + location.search) history.pushState(null, '', to);
  if (location.pathname !== address.peek().pathname) scrollTo(0, 0);
  address.value = new URL(location.href);
}

/** Of the address; empty when it has none. */
export function parameter(name: string): string {
  return address.value.searchParams.get(name) ?? '';
}

/** This page's address with some parameters changed. */
export function here(changes: Query): string {
  const { pathname, searchParams } = address.value;
  const kept = Object.fromEntries([...searchParams.keys()].map((name) => [name, searchParams.getAll(name)]));
  return withQuery(pathname, { ...kept, ...changes });
}

/** Links to paths load nothing, so they work after the coordinator that served the page has died. */
export function followLinks(): void {
  addEventListener('popstate', () => (address.value = new URL(location.href)));
  document.addEventListener('click', (event) => {
    const to = (event.target as Element).closest('a')?.getAttribute('href');
    if (!to?.startsWith('/') || event.metaKey || event.ctrlKey || event.shiftKey || event.altKey) return;
    event.preventDefault();
    navigate(to);
  });
}
