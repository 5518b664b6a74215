const NEWLINE = 0x0a;

/**
 * Formats output of a workflow step or array task as plain text. Each line begins with the child job's name, as in
 * `[load] 3 rows`. The last line is always ended, because output of another child may follow.
 */
export function withChildName(name: string, data: Uint8Array): Buffer {
  const prefix = Buffer.from(`[${name}] `);
  const parts: Uint8Array[] = [];
  for (let from = 0, to: number; from < data.length; from = to) {
    to = data.indexOf(NEWLINE, from) + 1 || data.length;
    parts.push(prefix, data.subarray(from, to));
  }
  if (data.length > 0 && data.at(-1) !== NEWLINE) parts.push(Uint8Array.of(NEWLINE));
  return Buffer.concat(parts);
}
