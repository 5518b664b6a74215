// Finds the source file that defines an option of a program, for the page on configuration.
import { readFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { filesUnder, ROOT } from '../lib/workspace.mjs';

/** Each program defines its own options in one folder. Those that programs share are in the libraries. */
const FOLDERS = {
  coordinator: 'apps/coordinator/src',
  'worker-agent': 'apps/worker-agent/src/agent',
  launcher: 'apps/worker-agent/src/launcher',
  registry: 'apps/registry/src',
  synod: 'apps/cli/src',
};
const SHARED_FOLDERS = ['libs/config/src', 'libs/outbound/src'];

/** A summary may end with a computed part, so shorter beginnings of it are tried too. */
const LENGTHS = [Infinity, 40, 15];

const sources = new Map();

/** Returns the path of the file that has the option's summary, relative to the repository's root. */
export function fileOfOption(program, summary) {
  const files = [FOLDERS[program], ...SHARED_FOLDERS].flatMap(sourcesIn);
  for (const length of LENGTHS) {
    const found = files.find(({ text }) => text.includes(summary.slice(0, length)));
    if (found !== undefined) return found.path;
  }
  throw new Error(`no source file of ${program} has the summary "${summary}": add its folder in option-files.mjs`);
}

function sourcesIn(folder) {
  if (!sources.has(folder)) {
    const paths = filesUnder(join(ROOT, folder), (path) => path.endsWith('.ts') && !path.includes('.spec')).sort();
    const files = paths.map((path) => ({ path: relative(ROOT, path), text: readFileSync(path, 'utf8') }));
    sources.set(
      folder,
      files.filter(({ text }) => text.includes('summary:')),
    );
  }
  return sources.get(folder);
}
