import { accessSync, closeSync, constants, openSync, readSync, realpathSync, statSync } from 'node:fs';
import { basename, delimiter, dirname, isAbsolute, join } from 'node:path';

/** Where `execvp` looks when there is no PATH. */
const DEFAULT_PATH = '/bin:/usr/bin';

/** The file that a command means, as `execvp` finds it; undefined when there is none that may be executed. */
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
 * Whether the file is one of those allowed. Links between directories (`/bin` to `/usr/bin`) make no difference; what the file
 * itself leads to says nothing, for one program may go by many names and do what its name says.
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

/** What the kernel reads of a script's first line. */
const FIRST_LINE_BYTES = 256;

/** The interpreter that a script asks for in its first line, if it isn't there: the kernel says then that the script isn't. */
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
    // What may be executed need not be readable.
    return '';
  }
}
