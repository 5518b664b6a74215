/** Fields by position, as the first release wrote them. */
export type Parts = readonly unknown[];

export function partsOf(value: unknown): Parts {
  return Array.isArray(value) ? (value as Parts) : [];
}

/** Fields by these names, in this order; without those that had no value. */
export function named(names: string, parts: Parts): Readonly<Record<string, unknown>> {
  const fields = names.split(' ').map((name, at) => [name, parts[at] ?? undefined] as const);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}
