// Reads the workspace's layout from its package.json files. It may import only Node built-ins, because it runs before
// `npm ci`.
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

export const ROOT = join(dirname(fileURLToPath(import.meta.url)), '../..');

/** The Python library. It is an nx project but no npm package, so `projects` doesn't list it. */
export const PYTHON_PACKAGE = join(ROOT, 'sdks/python');

/** Whether a path is a spec file or a spec's support file. */
export const isTestFile = (path) => /\.(spec|spec-support)\.ts$/.test(path);

/** Returns `{ root, name, manifest }` for every project, sorted by folder. `root` is relative to the repository. */
export function projects() {
  const { workspaces } = readJson(join(ROOT, 'package.json'));
  const roots = workspaces.flatMap((glob) =>
    glob.endsWith('/*')
      ? readdirSync(join(ROOT, glob.slice(0, -2))).map((entry) => `${glob.slice(0, -2)}/${entry}`)
      : [glob],
  );
  return roots
    .filter((root) => existsSync(join(ROOT, root, 'package.json')))
    .sort()
    .map((root) => {
      const manifest = readJson(join(ROOT, root, 'package.json'));
      return { root, name: manifest.nx.name, manifest };
    });
}

export function readJson(path) {
  return JSON.parse(readFileSync(path, 'utf8'));
}

/** Every file under `folder` whose path passes `accept`, as absolute paths in sorted order. */
export function filesUnder(folder, accept) {
  if (!existsSync(folder)) return [];
  return readdirSync(folder, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .map((entry) => join(entry.parentPath ?? entry.path, entry.name))
    .filter(accept)
    .sort();
}
