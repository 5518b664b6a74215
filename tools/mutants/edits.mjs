// Applies a mutant's edits to source text in memory. The working tree is never changed.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { transform } from 'esbuild';

/**
 * Thrown when the text that a mutant (a deliberate bug) should replace doesn't occur exactly once in the source file.
 * This fails the whole run, because a bug that was never inserted says nothing about the tests.
 */
export class AnchorError extends Error {
  name = 'AnchorError';

  constructor(file, count, find) {
    super(
      `${file}: the anchor ${count === 0 ? 'is not there' : `is there ${count} times`}: ${find.trim().split('\n')[0]}`,
    );
    this.file = file;
    this.count = count;
  }
}

/**
 * Replaces the single occurrence of `find` in `text`. Whitespace in `find` matches any whitespace, so that reformatted
 * code still matches.
 */
export function applyEdit(text, { file, find, replace }) {
  const pattern = find
    .trim()
    .split(/\s+/)
    .map((word) => word.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'))
    .join('\\s+');
  const count = [...text.matchAll(new RegExp(pattern, 'g'))].length;
  if (count !== 1) throw new AnchorError(file, count, find);
  const mutated = text.replace(new RegExp(pattern), () => replace);
  if (mutated === text) throw new Error(`${file}: the edit changes nothing: ${find}`);
  return mutated;
}

/**
 * Returns an object that maps the absolute path of each file that `mutant` changes to its mutated text. May throw an
 * `AnchorError`.
 */
export function mutatedFiles(mutant, root, read = (path) => readFileSync(path, 'utf8')) {
  const files = {};
  for (const edit of mutant.edits) {
    const path = join(root, edit.file);
    files[path] = applyEdit(files[path] ?? read(path), edit);
  }
  return files;
}

/**
 * Checks that each mutant (a deliberate bug) can still be applied. Returns a message for each one whose search text
 * doesn't occur exactly once, or whose result isn't syntactically valid TypeScript.
 */
export async function checkAnchors(mutants, root) {
  const problems = [];
  for (const mutant of mutants) {
    try {
      for (const contents of Object.values(mutatedFiles(mutant, root)))
        await transform(contents, { loader: 'ts', logLevel: 'silent' });
    } catch (error) {
      problems.push(`${mutant.id}: ${error.message}`);
    }
  }
  return problems;
}
