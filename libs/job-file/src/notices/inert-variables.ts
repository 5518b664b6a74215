import type { ExecTaskSpec } from '@synod/client';
import { baseName, commandWords, withoutComments } from './command-words.js';

// In code, `$NAME` may mean many things. But Synod's own variables, such as `$SYNOD_DATE`, are meant to be expanded.

const SYNOD_VARIABLE = /\$\{SYNOD_\w{1,80}\}|\$SYNOD_\w{1,80}/;
/** Words which show that the code passes a text on to something that expands it, or replaces it with `sed`. */
const PASSES_TEXT_ON =
  /(?<![.\w])(?:ba|da|z)?sh\b|\b(?:ssh|su|eval|trap|alias|envsubst|expandvars|watch|parallel|flock|make|perl|synod|system|popen|subprocess|Template|replace)\b|\bs[/|#@]\\?\$\{?SYNOD_/;
/** Splits shell code at its quotes. Only a text in single quotes is captured. */
const QUOTING = /\\.|"(?:\\.|[^"\\])*"?|(?<=^|\s)#[^\n]*|'([^']*)'/gs;
/** Where quotes stop following the simple rules: a here-document, `$'…'`, or quotes inside a substitution. */
const INTRICATE_QUOTING = /<<|\$'|`|\$\([^)]*["']/;
/** Programs in whose language `$NAME` doesn't read the environment. */
const READS_NO_VARIABLES = /^(?:python[\d.]*|[ef]?grep|rg|sed|[gmn]?awk)$/;
const PYTHON_SCRIPT = /^\s*#!.*\bpython/;

/** Returns the first of Synod's variables that a shell line or script has in single quotes. */
export function variableInSingleQuotes(exec: ExecTaskSpec): string | undefined {
  return commandWords(exec)
    .shellTexts.map(withoutComments)
    .filter((code) => code.includes('SYNOD_') && !PASSES_TEXT_ON.test(code))
    .flatMap((code) => [...(code.split(INTRICATE_QUOTING, 1)[0] ?? '').matchAll(QUOTING)])
    .map(([, quoted = '']) => SYNOD_VARIABLE.exec(quoted)?.[0])
    .find((variable) => variable !== undefined);
}

/** Returns the first of Synod's variables in code that is in Python, or is an argument of a program such as `grep`. */
export function variableInOtherCode(exec: ExecTaskSpec): string | undefined {
  const { command, script } = exec;
  if (script === undefined ? !READS_NO_VARIABLES.test(baseName(command)) : !PYTHON_SCRIPT.test(script))
    return undefined;
  const code = withoutComments(commandWords(exec).otherCode.join('\n'));
  return PASSES_TEXT_ON.test(code) ? undefined : SYNOD_VARIABLE.exec(code)?.[0];
}
