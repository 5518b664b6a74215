import { signal } from '@preact/signals';
import { remember } from './preferences.js';

export const THEMES = { system: 'System', light: 'Light', dark: 'Dark' };

/** The selected colour theme: `system`, `light` or `dark`. */
export const theme = signal('system');

export function followTheme(): void {
  remember('synod-theme', theme, (name) => Object.hasOwn(THEMES, name));
  theme.subscribe((name) => (document.documentElement.dataset['theme'] = name));
}
