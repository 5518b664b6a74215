import { parseJson } from '../values/read-json.js';

/** Parses the JSON text that a handler has published. A secret payload leaves it empty, which gives undefined. */
export function parsePublished(text: string): unknown {
  return text === '' ? undefined : parseJson(text, { name: 'published value', owner: 'a job' });
}
