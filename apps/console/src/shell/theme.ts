import { signal } from '@preact/signals';

const KEY = 'synod-theme';

/** The selected colour theme: `system`, `light` or `dark`. */
export const theme = signal('system');

export function followTheme(): void {
  theme.subscribe((name) => (document.documentElement.dataset['theme'] = name));
  try {
    theme.value = localStorage.getItem(KEY) ?? 'system';
    theme.subscribe((name) => (name === 'system' ? localStorage.removeItem(KEY) : localStorage.setItem(KEY, name)));
  } catch {
    // The browser blocks localStorage, so the chosen theme lasts only until the tab is closed.
  }
}
