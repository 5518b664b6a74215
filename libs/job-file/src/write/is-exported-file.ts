import { parseDocument } from 'yaml';
import { isFields } from '../read/fields.js';
import { yamlText } from './yaml-text.js';

/**
 * Whether a text is YAML exactly as `exportedFile` of any version writes it. A file that somebody has written or edited
 * may have the same keys, but its comments and its layout exist nowhere else.
 */
export function isExportedFile(text: string): boolean {
  if (!text.startsWith('queues:')) return false;
  const document = parseDocument(text, { customTags: ['binary'], uniqueKeys: false });
  if (document.errors.length > 0) return false;
  let value: unknown;
  try {
    value = document.toJS({ maxAliasCount: 0 });
  } catch {
    // An export has no aliases.
    return false;
  }
  const keys = isFields(value) ? Object.keys(value).filter((key) => key !== 'limits' && key !== 'workdays') : [];
  return keys.join() === 'queues,schedules' && yamlText(value, ['binary']) === text;
}
