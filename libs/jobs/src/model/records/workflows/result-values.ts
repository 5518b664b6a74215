// Result values are kept as JSON text. Parsing and serializing them again would lose digits of long numbers, and deep
// nesting would overflow the stack.

/**
 * Converts a result to JSON text. Valid JSON is kept, other text becomes a trimmed string, and an empty result becomes
 * `null`.
 */
export function asJson(result: string): string {
  const text = result.trim();
  if (isJson(text)) return text;
  return text === '' ? 'null' : JSON.stringify(text);
}

export function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return true;
  } catch {
    return false;
  }
}

/** Shortens a text for use in a message. */
export function excerpt(text: string): string {
  return text.length > 60 ? `${text.slice(0, 59)}…` : text;
}

/** Returns the value of a JSON string, and any other JSON text unchanged. */
export function plainText(json: string): string {
  return json.startsWith('"') ? (JSON.parse(json) as string) : json;
}

/**
 * Returns the JSON text at `path`, or undefined if it is missing. Also descends into strings that contain JSON, such as
 * an HTTP response body.
 */
export function valueAt(json: string, path: readonly string[]): string | undefined {
  let value: string | undefined = json;
  for (const key of path) {
    if (value === undefined) break;
    const outer = opened(value);
    const members = membersOf(outer);
    if (outer.startsWith('[')) value = key === 'length' ? String(members.length) : members[Number(key)];
    else value = members.findLast((_, at) => at % 2 === 1 && plainText(members[at - 1] as string) === key);
  }
  return value;
}

/** Returns the elements of a JSON array, or the non-empty lines of a string. Returns undefined for an object. */
export function itemsOf(json: string): readonly string[] | undefined {
  const value = opened(json);
  if (value.startsWith('[')) return membersOf(value).map(plainText);
  if (value.startsWith('{')) return undefined;
  return value === 'null'
    ? []
    : plainText(value)
        .split(/\r?\n/)
        .filter((line) => line !== '');
}

function opened(json: string): string {
  return json.startsWith('"') ? asJson(plainText(json)) : json;
}

/** Splits JSON text into the elements of an array, or into the alternating keys and values of an object. */
export function membersOf(json: string): readonly string[] {
  const members: string[] = [];
  let depth = 0;
  let from = 1;
  let inString = false;
  for (let at = 0; at < json.length; at += 1) {
    const character = json.charAt(at);
    if (character === '\\') at += 1;
    else if (character === '"') inString = !inString;
    if (inString) continue;
    if (depth === 1 && ',:]}'.includes(character)) {
      members.push(json.slice(from, at).trim());
      from = at + 1;
    }
    if ('[{'.includes(character)) depth += 1;
    else if (']}'.includes(character)) depth -= 1;
  }
  return members[0] === '' ? [] : members;
}
