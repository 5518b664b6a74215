import { join } from 'node:path';
import { format } from 'oxfmt';
import { ROOT, readJson } from './workspace.mjs';

const OPTIONS = readJson(join(ROOT, '.oxfmtrc.json'));

/** Formats `text` as `npm run format` would format a file at `path`. */
export async function formatted(path, text) {
  const { code, errors } = await format(path, text, OPTIONS);
  if (errors.length > 0) throw new Error(`${path} can't be formatted: ${errors[0].message}`);
  return code;
}
