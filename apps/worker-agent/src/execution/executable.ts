import { accessSync, closeSync, constants, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join } from 'node:path';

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
 * Whether the file is in the allow list. Symlinked directories (`/bin` to `/usr/bin`) are resolved. A symlink in the
 * file name itself is not, because one program can have many names and behave differently under each.
 */
export function isAllowed(file: string, allowed: readonly string[]): boolean {
  return allowed.some((it) => it === file || inRealDirectory(it) === inRealDirectory(file));
}

function inRealDirectory(file: string): string {
  try {
    return join(realpathSync(dirname(file)), basename(file));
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
    // An executable file need not be readable.
    return '';
  }
}
