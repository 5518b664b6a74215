import { basename } from 'node:path';

/** A program with the arguments that come before the script's path. */
export interface Interpreter {
  readonly program: string;
  readonly args: readonly string[];
}

/** Runs a script that has no `#!` line, and stops at the first command that fails. */
const DEFAULT_INTERPRETER: Interpreter = { program: '/bin/sh', args: ['-e'] };

/** Matches the option with which `env` splits the rest of the line by its own rules for quotes. */
const SPLIT_OPTION = /^(-[iv]*S|--split-string=)/;

/**
 * Removes what editors and string literals add to a script and what would break it: a byte order mark, blank space
 * before `#!`, and Windows line endings. The first line decides whether the script has Windows line endings.
 */
export function normalizeScript(script: string): string {
  const text = script.replace(/^\uFEFF/, '').replace(/^\s+(?=#!)/, '');
  return /^[^\n]*\r\n/.test(text) ? text.replaceAll('\r\n', '\n') : text;
}

/**
 * Returns the interpreter of a normalized script. Linux would pass everything after the program as one argument, which
 * breaks lines such as `#!/usr/bin/env python3 -u`, so the line is split at spaces instead.
 */
export function interpreterOf(script: string): Interpreter {
  if (!script.startsWith('#!')) return DEFAULT_INTERPRETER;
  const [firstLine = ''] = script.split('\n', 1);
  const line = firstLine.slice('#!'.length).trim();
  const [program = '', ...args] = wordsOf(line);
  const rest = line.slice(program.length).trim();
  return { program, args: isEnv(program) && SPLIT_OPTION.test(rest) ? [rest] : args };
}

/**
 * Returns the interpreter that `env` would start, or the interpreter itself if it isn't `env`. Returns undefined if
 * `env` is given options, variables or quotes, because those can change which program it starts.
 */
export function behindEnv(interpreter: Interpreter): Interpreter | undefined {
  if (!isEnv(interpreter.program)) return interpreter;
  const line = interpreter.args.join(' ').replace(/^(-S|--split-string=)/, '');
  const [program, ...args] = wordsOf(line);
  if (program === undefined || /^-|=/.test(program) || /['"\\$#]/.test(line)) return undefined;
  return behindEnv({ program, args });
}

function isEnv(program: string): boolean {
  return basename(program) === 'env';
}

function wordsOf(line: string): string[] {
  return line.split(/[ \t]+/).filter((word) => word !== '');
}
