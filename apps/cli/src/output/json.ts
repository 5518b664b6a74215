import { yamlText } from '@synod/job-file';

/**
 * Serializes a value for `--output json`: bytes become base64, bigints become strings, and undefined fields are omitted. The client already
 * returns everything else in the documented form (64-bit numbers as strings, times as Unix milliseconds).
 */
export function toJson(value: unknown, indent = 2): string {
  return JSON.stringify(plain(value), null, indent);
}

/** Like {@link toJson}, but for `--output yaml`. */
export function toYaml(value: unknown): string {
  return yamlText(plain(value));
}

function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (typeof value === 'bigint') return String(value);
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  const known = Object.entries(value).filter(([, part]) => part !== undefined);
  return Object.fromEntries(known.map(([key, part]) => [key, plain(part)]));
}
