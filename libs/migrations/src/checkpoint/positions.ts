/** A record as Synod 0.1 stored it: an array of field values, identified by their position. */
export type Fields = readonly unknown[];

export function fieldsOf(value: unknown): Fields {
  return Array.isArray(value) ? (value as Fields) : [];
}

/** Builds an object from positional values and their space-separated names. Null and missing values are left out. */
export function named(names: string, values: Fields): Readonly<Record<string, unknown>> {
  const fields = names.split(' ').map((name, at) => [name, values[at] ?? undefined] as const);
  return Object.fromEntries(fields.filter(([, value]) => value !== undefined));
}
