import type { ExecTaskSpec } from '@synod/client';

// Tells the parts of a command that a shell or another interpreter reads from those that a program gets as they are.

const SHELL = /^(?:(?:ba|da|a|k|z|c|tc|fi)?sh|\$\{?SHELL\}?)$/;
const SHELL_CODE_OPTION = /^-[a-zA-Z]*c[a-zA-Z]*$/;
const INTERPRETER = /^(?:python|pypy|node|nodejs|deno|bun|tsx|perl|ruby|php|lua|Rscript|julia|groovy|flock)[\d.]*$/;
const CODE_OPTION = /^(?:-[a-zA-Z]*[ceErp]|--eval|--print|eval)$/;
/** Programs that pass their arguments to a shell, or in whose own language `$` has a meaning. */
const READS_ARGUMENTS =
  /^(?:ssh|su|runuser|watch|parallel|tmux|pwsh|powershell|make|envsubst|[gmn]?awk|sed|[ef]?grep|rg|[jy]q|ansible.*|synod)$/;

export interface CommandWords {
  /** The texts that a shell runs. */
  readonly shellTexts: readonly string[];
  /** The texts that another interpreter reads. */
  readonly otherCode: readonly string[];
  /** The indexes of the arguments that nothing interprets. */
  readonly plainArgs: readonly number[];
  /** Whether standard input may be read as code. */
  readonly interpretsStdin: boolean;
}

export function commandWords({ command, args = [], script }: ExecTaskSpec): CommandWords {
  if (script !== undefined) {
    const isShell = !/^\s*#!/.test(script) || /^\s*#!.*\b(?:ba|da|a|k|z)?sh\b/.test(script);
    const plainArgs = args.map((_, index) => index);
    return {
      shellTexts: isShell ? [script] : [],
      otherCode: isShell ? [] : [script],
      plainArgs,
      interpretsStdin: false,
    };
  }
  const shellTexts: string[] = [];
  const otherCode: string[] = [];
  const plainArgs: number[] = [];
  // The entrypoint of an image is unknown, and may be a shell.
  let program = command === '' ? 'sh' : baseName(command);
  let expectsCode = false;
  for (const [index, word] of args.entries()) {
    if (READS_ARGUMENTS.test(program)) otherCode.push(word);
    else if (expectsCode && !/^(?:[-+]|pipefail$|errexit$)/.test(word)) {
      (SHELL.test(program) ? shellTexts : otherCode).push(word);
      expectsCode = false;
    } else {
      plainArgs.push(index);
      // A wrapper such as `sudo`, `env` or `timeout` has the real program among its arguments.
      if (isKnownProgram(baseName(word))) program = baseName(word);
      else expectsCode ||= introducesCode(program, word);
    }
  }
  return { shellTexts, otherCode, plainArgs, interpretsStdin: isKnownProgram(program) && shellTexts.length === 0 };
}

function introducesCode(program: string, word: string): boolean {
  return SHELL.test(program) ? SHELL_CODE_OPTION.test(word) : INTERPRETER.test(program) && CODE_OPTION.test(word);
}

function isKnownProgram(name: string): boolean {
  return SHELL.test(name) || INTERPRETER.test(name) || READS_ARGUMENTS.test(name);
}

export function baseName(path: string): string {
  return path.slice(path.lastIndexOf('/') + 1);
}

/** Removes the lines of a script that are comments. */
export function withoutComments(code: string): string {
  return code.replaceAll(/^[ \t]*#.*$/gm, '');
}
