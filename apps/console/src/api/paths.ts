export type Query = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

/** A template tag for URL paths that escapes each value, so that it stays a single segment. */
export function path(parts: TemplateStringsArray, ...values: readonly string[]): string {
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/** Appends a query string. Empty values are omitted, and a list becomes a repeated parameter. */
export function withQuery(start: string, query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => [value ?? []].flat().map((it) => [name, String(it)]));
  const text = new URLSearchParams(pairs.filter(([, value]) => value !== '')).toString();
  return text === '' ? start : `${start}?${text}`;
}
