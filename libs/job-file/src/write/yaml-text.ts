import { Document, isScalar, visit } from 'yaml';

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
