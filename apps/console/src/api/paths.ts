export type Query = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

/** A template of a path, in which each value stays one segment. */
export function path(parts: TemplateStringsArray, ...values: readonly string[]): string {
  return String.raw(parts, ...values.map(encodeURIComponent));
}

/** Leaves out what is empty; a list repeats its name. */
export function withQuery(start: string, query: Query): string {
  const pairs = Object.entries(query).flatMap(([name, value]) => [value ?? []].flat().map((it) => [name, String(it)]));
  const text = new URLSearchParams(pairs.filter(([, value]) => value !== '')).toString();
  return text === '' ? start : `${start}?${text}`;
}
