// Reads the fields of items that are JSON objects or lists, and finds the fields that tell such items apart.

/** An item's plain values by their paths, such as `customer.id`, in the order of the item's text. */
export type ItemFields = ReadonlyMap<string, string>;

const MAX_DEPTH = 4;
const MAX_READ_FIELDS = 100;
const MAX_CHOSEN_FIELDS = 6;
const STRING_OR_NUMBER = /"[^"\\]*(?:\\.[^"\\]*)*"|-?\d[\d.eE+-]*/g;

/** Returns no fields for an item that is neither an object nor a list. */
export function fieldsOf(item: string): ItemFields {
  const fields = new Map<string, string>();
  const visit = (value: unknown, path: readonly string[]): void => {
    if (fields.size === MAX_READ_FIELDS) return;
    if (typeof value !== 'object' || value === null) {
      fields.set(path.join('.'), String(value));
    } else if (path.length < MAX_DEPTH) {
      for (const [name, inner] of Object.entries(value)) visit(inner, [...path, name]);
    }
  };
  visit(parsed(item), []);
  return fields;
}

/** Numbers are returned as their text, because parsing would round a 64-bit id. */
function parsed(item: string): unknown {
  if (!/^\s*[{[]/.test(item)) return {};
  try {
    // The pattern is only right, and only fast, for valid JSON.
    JSON.parse(item);
  } catch {
    return {};
  }
  return JSON.parse(item.replaceAll(STRING_OR_NUMBER, (token) => (token.startsWith('"') ? token : `"${token}"`)));
}

/**
 * Chooses a few fields that together tell the items apart. Each is the field that separates the most items which were
 * still alike. Among equal fields, a name is preferred, then an id, and then the first.
 */
export function distinguishingPaths(items: readonly ItemFields[]): string[] {
  const allPaths = [...new Set(items.flatMap((fields) => [...fields.keys()]))].slice(0, MAX_READ_FIELDS);
  const candidates = allPaths.toSorted((left, right) => preferenceOf(left) - preferenceOf(right));
  const countApart = (paths: readonly string[]): number =>
    new Set(items.map((fields) => JSON.stringify(paths.map((path) => fields.get(path))))).size;
  const chosen: string[] = [];
  let apart = 1;
  while (chosen.length < MAX_CHOSEN_FIELDS && apart < items.length) {
    let best: string | undefined;
    for (const path of candidates) {
      const count = countApart([...chosen, path]);
      if (count <= apart) continue;
      best = path;
      apart = count;
      if (apart === items.length) break;
    }
    if (best === undefined) break;
    chosen.push(best);
  }
  return allPaths.filter((path) => chosen.includes(path));
}

function preferenceOf(path: string): number {
  if (/(name|title)$/i.test(path)) return 0;
  return /(^|[._-])id$|Id$/.test(path) ? 1 : 2;
}
