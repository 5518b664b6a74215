import type { ExecTaskSpec, HttpTaskSpec, JobSpec } from '@synod/client';
import { allStepsOf } from '../read/inner-jobs.js';
import { baseName, commandWords, withoutComments } from './command-words.js';
import { keyName, type Finding } from './finding.js';
import { variableInOtherCode, variableInSingleQuotes } from './inert-variables.js';
import { isKeyHeader } from './key-findings.js';
import { templateIn, templateInCode, textOf, variableIn } from './placeholders.js';

/** What to write in place of a placeholder, by the kind of text that has it. */
export const INSTEAD = {
  value: 'write the value itself',
  word: 'write the command as a shell line or a script, where the shell expands variables',
  variable: 'export the variable in the shell line or script, or give a password through secrets',
  path: 'write the path itself, or change the directory in the shell line or script',
  request: 'the request has the headers Synod-Date and Synod-Params; to build it from variables, call curl in a script',
  header: 'give a password through secrets, or call curl in a script',
  payload: 'a handler reads context.date, context.params, context.item and context.results',
  code: 'read a variable, such as $SYNOD_DATE, $SYNOD_PARAM_NAME or $SYNOD_ITEM',
  quoted: 'put it in double quotes, because a shell keeps what is in single quotes as it is',
  otherCode: 'read the environment, as with os.environ in Python, or write the command as a shell line',
} as const;

/** Code that expands the variables in other texts. */
const EXPANDS_TEXT = /\b(?:eval|envsubst|expandvars)\b|sh +-[a-z]*c +"?\$/;
/** Variables whose values a shell or the loader expands. */
const IS_EXPANDED = /^(?:PS\d|PROMPT_COMMAND|BASH_ENV|ENV|LD_\w+_PATH|GIT_SSH_COMMAND)$/;
/** Variables whose reader may have placeholders of its own. Synod's variables are not among those. */
const HOLDS_TEMPLATE = /FORMAT|TEMPLATE|PATTERN|REGEX/;
const SHELL_OPERATORS: readonly string[] = ['|', '||', '&&', '>', '>>', '2>&1'];
const TAKES_OPERATORS = /^(?:expr|test|\[|tr|printf)$/;

/** Returns a finding if a text that is used as it is has a placeholder. */
export function unexpanded(key: Finding['key'], text: string | undefined, instead: string): Finding[] {
  if (text === undefined) return [];
  return foundAt(key, variableIn(text) ?? templateIn(text), instead);
}

function foundAt(key: Finding['key'], placeholder: string | undefined, instead: string): Finding[] {
  if (placeholder === undefined) return [];
  return [{ key, text: `has ${placeholder} in ${keyName(key)}, where nothing expands it: ${instead}` }];
}

/**
 * Finds the placeholders in a job's own fields, without those of its steps and its on-failure job. Keys and secrets are
 * left to `key-findings.ts`.
 */
export function unexpandedInJob(job: JobSpec): Finding[] {
  const { exec, http, handler, wait, workflow } = job;
  const stepsExpand = () => allStepsOf(job).some((step) => step.job.exec && expandsText(step.job.exec));
  return [
    ...(exec === undefined ? [] : inCommand(exec)),
    ...(workflow === undefined ? [] : inEnvironment(workflow, stepsExpand)),
    ...(http === undefined ? [] : inRequest(http)),
    ...(handler?.secretPayload ? [] : unexpanded(['payload'], textOf(handler?.payload), INSTEAD.payload)),
    ...unexpanded(['wait', 'prompt'], wait?.prompt, INSTEAD.value),
    ...inMapping('labels', job.labels, INSTEAD.value),
    ...inMapping('workerLabels', job.workerLabels, INSTEAD.value),
    ...(job.constraints ?? []).flatMap((text, index) => unexpanded(['constraints', index], text, INSTEAD.value)),
  ];
}

function inCommand(exec: ExecTaskSpec): Finding[] {
  const { command, args = [], script, stdin, secretStdin, fetch = [], mounts = [] } = exec;
  const { shellTexts, otherCode, plainArgs, interpretsStdin } = commandWords(exec);
  const codeKey = [script === undefined ? 'exec' : 'script'];
  const expands = () => expandsText(exec);
  const inInput = interpretsStdin || secretStdin ? [] : unexpanded(['stdin'], textOf(stdin), INSTEAD.word);
  const inWords = [...plainArgs.flatMap((index) => unexpanded(['args', index], args[index], INSTEAD.word)), ...inInput];
  return [
    ...unexpanded(['command'], command, INSTEAD.word),
    ...(inWords.length > 0 && expands() ? [] : inWords),
    ...shellOperators(exec, plainArgs),
    ...shellTexts.flatMap((code) => foundAt(codeKey, templateInCode(withoutComments(code), true), INSTEAD.code)),
    ...otherCode.flatMap((code) => foundAt(codeKey, templateInCode(withoutComments(code), false), INSTEAD.code)),
    ...foundAt(codeKey, variableInSingleQuotes(exec), INSTEAD.quoted),
    ...foundAt(codeKey, variableInOtherCode(exec), INSTEAD.otherCode),
    ...inEnvironment(exec, expands),
    ...fetch.flatMap(({ url, to }, index) => [
      ...unexpanded(['fetch', index, 'url'], url, INSTEAD.value),
      ...unexpanded(['fetch', index, 'to'], to, INSTEAD.value),
    ]),
    ...mounts.flatMap(({ source, target }, index) =>
      unexpanded(['mounts', index], `${source}:${target}`, INSTEAD.value),
    ),
  ];
}

/** Finds a pipe or a redirection in a list of words. After an option, such a word is the option's value. */
function shellOperators({ command, args = [], script }: ExecTaskSpec, plainArgs: readonly number[]): Finding[] {
  if (script !== undefined || TAKES_OPERATORS.test(baseName(command))) return [];
  const isOperator = (at: number) => SHELL_OPERATORS.includes(args[at] ?? '') && !args[at - 1]?.startsWith('-');
  const index = plainArgs.find(isOperator);
  if (index === undefined) return [];
  const text = `has ${args[index]} in args, where no shell reads it: write the command as a shell line or a script`;
  return [{ key: ['args', index], text }];
}

function inEnvironment(
  { env = {}, cwd, secretEnv = [], secrets }: Pick<ExecTaskSpec, 'env' | 'cwd' | 'secretEnv' | 'secrets'>,
  expands: () => boolean,
): Finding[] {
  const inValues = Object.entries(env)
    .filter(([name]) => !secretEnv.includes(name))
    .filter(([name, value]) => !IS_EXPANDED.test(name) && (!HOLDS_TEMPLATE.test(name) || value.includes('SYNOD_')))
    .flatMap(([name, value]) => unexpanded(['env', name], value, INSTEAD.variable));
  return [
    ...(inValues.length > 0 && expands() ? [] : inValues),
    ...unexpanded(['cwd'], cwd, INSTEAD.path),
    ...inMapping('secrets', secrets, "write the name of a file in the agent's --secrets directory"),
  ];
}

function inRequest(http: HttpTaskSpec): Finding[] {
  const { url, headers = {}, body, secrets, secretBody } = http;
  return [
    ...unexpanded(['url'], url, INSTEAD.request),
    ...Object.entries(headers).flatMap(([name, value]) =>
      isKeyHeader(name, http) ? [] : unexpanded(['headers', name], value, INSTEAD.header),
    ),
    ...(secretBody ? [] : unexpanded(['body'], textOf(body), INSTEAD.request)),
    ...inMapping('secrets', secrets, "write the name of a file in the agent's --secrets directory"),
  ];
}

function inMapping(key: string, mapping: Readonly<Record<string, string>> | undefined, instead: string): Finding[] {
  return Object.entries(mapping ?? {}).flatMap(([name, value]) => unexpanded([key, name], value, instead));
}

function expandsText({ command, args = [], script = '' }: ExecTaskSpec): boolean {
  return EXPANDS_TEXT.test([command, ...args, script].join(' '));
}
