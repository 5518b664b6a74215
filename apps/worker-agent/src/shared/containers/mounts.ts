import { realpathSync } from 'node:fs';
import { isAbsolute, sep } from 'node:path';
import { NOT_EXECUTABLE } from '../execution/executable.js';
import { errnoOf } from '../platform/platform.js';
import type { AllowedMount, BindMount } from '../protocol/container-order.js';
import { refusal } from './errors.js';

/**
 * Whether a path can be part of the engines' `--mount` option. That option is a line of comma-separated values, so a
 * comma, a quote or a line break would start another setting. Docker also trims blank space.
 */
export function isMountable(path: string): boolean {
  return isAbsolute(path) && !/[,"\r\n]|\s$/.test(path);
}

/**
 * Checks a job's mount against `--allow-mounts`, and returns it with all links resolved. The caller must mount the
 * returned path, so that the path that was checked is the path that is used. Throws `containerRefused`.
 */
export function checkedMount(mount: BindMount, allowed: readonly AllowedMount[]): BindMount {
  const source = realPath(mount.source);
  // The entry with the longest path decides, so that a read-only entry can lie within a writable one.
  const [entry] = allowed
    .map(({ path, readOnly }) => ({ path: realPath(path) ?? path, readOnly }))
    .filter(({ path }) => isWithin(source ?? mount.source, path))
    .sort((a, b) => b.path.length - a.path.length);
  if (entry === undefined) {
    const list = allowed.map(({ path }) => path).join(', ');
    const hint = list === '' ? 'its agent has no --allow-mounts' : `its --allow-mounts are: ${list}`;
    const link = source === undefined || source === mount.source ? '' : `, which leads to ${source}`;
    throw refusal(`this host does not allow mounting ${mount.source}${link}; ${hint}`, NOT_EXECUTABLE);
  }
  if (source === undefined) throw refusal(`${mount.source} can't be mounted: it is not on this host`, NOT_EXECUTABLE);
  const readOnlyPart = entry.readOnly ? entry : allowed.find((it) => isReadOnlyWithin(it, source));
  if (readOnlyPart !== undefined && !mount.readOnly) {
    throw refusal(`this host allows mounting ${readOnlyPart.path} only read-only`, NOT_EXECUTABLE);
  }
  const unfit = [source, mount.target].find((path) => !isMountable(path));
  if (unfit === undefined) return { source, target: mount.target, readOnly: mount.readOnly };
  const rule = 'a mount needs absolute paths without commas, quotes, line breaks or a blank at the end';
  throw refusal(`${JSON.stringify(unfit)} can't be mounted: ${rule}`, NOT_EXECUTABLE);
}

function isReadOnlyWithin({ path, readOnly }: AllowedMount, directory: string): boolean {
  return readOnly && isWithin(realPath(path) ?? path, directory);
}

function isWithin(path: string, directory: string): boolean {
  return path === directory || path.startsWith(directory.endsWith(sep) ? directory : directory + sep);
}

function realPath(path: string): string | undefined {
  try {
    // On every version of Node, the native function follows a link before it applies a `..` that comes after it.
    return realpathSync.native(path);
  } catch (error) {
    if (['ENOENT', 'ENOTDIR', 'EACCES', 'ELOOP', 'ENAMETOOLONG'].includes(errnoOf(error))) return undefined;
    throw error;
  }
}
