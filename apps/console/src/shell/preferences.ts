import type { Signal } from '@preact/signals';

/**
 * Loads a preference from this browser's storage, and stores its later changes. The signal's current value is the
 * default, which is not stored.
 */
export function remember(
  key: string,
  preference: Signal<string | undefined>,
  isValid: (stored: string) => boolean,
): void {
  const fallback = preference.peek();
  try {
    const stored = localStorage.getItem(key);
    if (stored !== null && isValid(stored)) preference.value = stored;
    preference.subscribe((value) => {
      if (value === undefined || value === fallback) localStorage.removeItem(key);
      else localStorage.setItem(key, value);
    });
  } catch {
    // The browser blocks localStorage, so the choice lasts only until the tab is closed.
  }
}
