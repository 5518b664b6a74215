const UNITS: Readonly<Record<string, number>> = { '': 1, k: 2 ** 10, m: 2 ** 20, g: 2 ** 30, t: 2 ** 40 };

/**
 * Converts `1048576`, `512m`, `512Mi`, `1.5GiB` or `2 GB` to bytes. All units are powers of 1024. Invalid input is
 * returned as a string, for the schema to reject.
 */
export function decodeSize(written: unknown): unknown {
  const text = String(written).trim();
  const [, number, unit = ''] = /^(\d+(?:\.\d+)?)\s*([kmgt]?)(?:ib?|b)?$/i.exec(text) ?? [];
  const bytes = Math.floor(Number(number) * (UNITS[unit.toLowerCase()] ?? NaN));
  return Number.isSafeInteger(bytes) ? bytes : text;
}

/** Formats a size such as `64Mi`, in the largest unit that divides it evenly. */
export function formatSize(bytes: number): string {
  const [unit, size] = Object.entries(UNITS)
    .reverse()
    .find(([, unitBytes]) => bytes > 0 && bytes % unitBytes === 0) ?? ['', 1];
  return `${bytes / size}${unit === '' ? '' : `${unit.toUpperCase()}i`}`;
}
