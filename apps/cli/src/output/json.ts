import { Document, isScalar, visit } from 'yaml';

/**
 * Serializes a value for `--output json`: bytes become base64, and undefined fields are omitted. The client already
 * returns everything else in the documented form (64-bit numbers as strings, times as Unix milliseconds).
 */
export function toJson(value: unknown, indent = 2): string {
  return JSON.stringify(plain(value), null, indent);
}

/** Like {@link toJson}, but for `--output yaml`. */
export function toYaml(value: unknown): string {
  return yamlText(plain(value));
}

/**
 * Serializes a value as YAML that parses back to the same value. If `customTags` contains `binary`, bytes are written
 * as YAML's `!!binary`.
 */
export function yamlText(value: unknown, customTags: 'binary'[] = []): string {
  const document = new Document(value, { customTags, aliasDuplicateObjects: false });
  // Quote the key `<<`, which YAML would otherwise read as a merge key.
  visit(document, {
    Pair: (_, { key }) => {
      if (isScalar(key) && key.value === '<<') key.type = 'QUOTE_DOUBLE';
    },
  });
  return document.toString({ lineWidth: 0 });
}

function plain(value: unknown): unknown {
  if (value instanceof Uint8Array) return Buffer.from(value).toString('base64');
  if (Array.isArray(value)) return value.map(plain);
  if (typeof value !== 'object' || value === null) return value;
  const known = Object.entries(value).filter(([, part]) => part !== undefined);
  return Object.fromEntries(known.map(([key, part]) => [key, plain(part)]));
}
