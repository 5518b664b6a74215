import { accessSync, closeSync, constants, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join, resolve } from 'node:path';

/** The exit status that a shell gives for a command that it may not or cannot run. */
export const NOT_EXECUTABLE = 126;
/** The exit status that a shell gives for a command that doesn't exist. */
export const NOT_FOUND = 127;

/** Where `execvp` looks when there is no PATH. */
const DEFAULT_PATH = '/bin:/usr/bin';

/** Resolves a command to a file the way `execvp` does. Returns undefined if there is no executable file. */
export function findExecutable(command: string, path = DEFAULT_PATH, cwd = '/'): string | undefined {
  const candidates = command.includes('/')
    ? [isAbsolute(command) ? command : join(cwd, command)]
    : path.split(delimiter).map((folder) => join(isAbsolute(folder) ? folder : join(cwd, folder), command));
  return candidates.find(isExecutable);
}

function isExecutable(file: string): boolean {
  try {
    accessSync(file, constants.X_OK);
    return statSync(file).isFile();
  } catch {
    return false;
  }
}

/**
 * Returns the entry of the allow list that names the executable, or undefined. The caller must run that entry and not
 * `file`, because a job's links and `..` can make the system find another program at the path that the job gave.
 *
 * Symlinks among the directories are resolved, so `/bin/ls` matches `/usr/bin/ls` if `/bin` links to `/usr/bin`. If the
 * file itself is a symlink, it is not resolved, because a program such as BusyBox behaves differently depending on the
 * name by which it is run.
 */
export function allowedPath(file: string, allowed: readonly string[]): string | undefined {
  const entry = allowed.find((it) => it === file || inRealDirectory(it) === inRealDirectory(file));
  return entry === undefined ? undefined : resolve(entry);
}

function inRealDirectory(file: string): string {
  try {
    // `resolve` removes each `..` first, because `realpathSync` reads `link/..` differently on Node 20 and 26.
    return join(realpathSync(resolve(dirname(file))), basename(file));
  } catch {
    return file;
  }
}

/** How many bytes of a script's `#!` line the kernel reads. */
const FIRST_LINE_BYTES = 256;

/**
 * Returns the interpreter in a script's `#!` line if it is missing. The kernel reports that case as if the script
 * itself were missing.
 */
export function missingInterpreter(file: string): string | undefined {
  const [, interpreter] = /^#! *([^ \t\n]+)/.exec(beginningOf(file)) ?? [];
  return interpreter === undefined || !isAbsolute(interpreter) || isExecutable(interpreter) ? undefined : interpreter;
}

function beginningOf(file: string): string {
  const bytes = Buffer.alloc(FIRST_LINE_BYTES);
  try {
    const fd = openSync(file, 'r');
    try {
      return bytes.toString('latin1', 0, readSync(fd, bytes));
    } finally {
      closeSync(fd);
    }
  } catch {
    // The file can't be read. That is not an error, because a file can be executable without being readable.
    return '';
  }
}
