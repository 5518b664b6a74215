import { pathRefused, quotePath } from './errors.js';

const MAX_PATH_BYTES = 1024;
/** The longest name that Linux file systems store. */
const MAX_NAME_BYTES = 255;
const CONTROL_CHARACTER = /\p{Cc}/u;

/** The comparison ignores case, because git on macOS and Windows would use a `.GIT` too. */
export function isGitDirectory(name: string): boolean {
  return name.toLowerCase() === '.git';
}

function namesIn(path: string): string[] {
  return path.split('/').filter((name) => name !== '' && name !== '.');
}

/** The directory that holds a normalized path. The bundle's root is `''`. */
export function parentOf(path: string): string {
  return path.slice(0, Math.max(0, path.lastIndexOf('/')));
}

/** Returns `path` without `./` and surplus slashes, or throws if a bundle can't hold it. The bundle's root is `''`. */
export function normalizePath(path: string): string {
  const normalized = normalizeRelativePath(path);
  if (namesIn(normalized).some(isGitDirectory)) {
    throw pathRefused(path, 'is part of a git repository\'s own data. Leave ".git" out.');
  }
  return normalized;
}

/** Like {@link normalizePath}, but allows `.git`, which a command's outputs may contain. */
export function normalizeRelativePath(path: string): string {
  const names = namesIn(path);
  if (path.startsWith('/') || names.includes('..')) {
    throw pathRefused(path, 'leads out of the directory. Paths must be relative, and must not contain "..".');
  }
  if (CONTROL_CHARACTER.test(path)) {
    throw pathRefused(path, 'has a control character in its name. Rename it or leave it out.');
  }
  const normalized = names.join('/');
  if (
    Buffer.byteLength(normalized) > MAX_PATH_BYTES ||
    names.some((name) => Buffer.byteLength(name) > MAX_NAME_BYTES)
  ) {
    throw pathRefused(path, `is too long. A path may have ${MAX_PATH_BYTES} bytes, and a name ${MAX_NAME_BYTES}.`);
  }
  return normalized;
}

/**
 * Throws unless the symbolic link at `path` stays inside the bundle.
 *
 * A target may have `..` only at its start. Those steps climb through the link's parents, which are real directories,
 * so counting them is enough. Every later step descends, possibly through another link that obeys the same rule. So no
 * chain of links leads out either, even when bundles are unpacked on top of each other. A later `..` would have no such
 * guarantee: if `a` is a link to `.`, then `a/..` is outside.
 */
export function checkLinkTarget(path: string, target: string): void {
  if (target === '' || CONTROL_CHARACTER.test(target) || Buffer.byteLength(target) > MAX_PATH_BYTES) {
    throw pathRefused(path, 'is a link whose target is empty, too long or has a control character. Leave it out.');
  }
  const names = namesIn(target);
  const stepsUp = names.lastIndexOf('..') + 1;
  if (names.slice(0, stepsUp).some((name) => name !== '..')) {
    throw pathRefused(path, `is a link to ${quotePath(target)}. A link may have ".." only at the start of its target.`);
  }
  if (target.startsWith('/') || stepsUp > namesIn(parentOf(path)).length) {
    throw pathRefused(
      path,
      `is a link to ${quotePath(target)}, which leads out of the directory. Replace it with a copy, or leave it out.`,
    );
  }
}
