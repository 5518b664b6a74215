import type { ExecLimits, ExecTaskSpec, HttpTaskSpec } from '@synod/client';
import { Literal } from '@synod/config';
import { engineRunIn, engineRunText } from '../values/engine-run.js';
import { parseCpus, parseSize, parseUlimit, parseUmask, percentOf } from '../values/limits.js';
import { shellTask } from '../values/shell-text.js';
import { parseStatuses } from '../values/statuses.js';
import { CONTAINER_KEYS, containerSettings, imageField } from './containers.js';
import { parseFetch } from './fetch.js';
import {
  bytesOf,
  duration,
  flag,
  isFields,
  isNumber,
  malformed,
  needsOne,
  parsed,
  refuseUnknown,
  scalar,
  textMap,
  wholeNumber,
} from './fields.js';
import type { Fields } from './fields.js';
import type { FilePlace } from './file-place.js';
import { parseFiles } from './files.js';
import { bytesOrJson } from './json-text.js';
import { parseOutputs } from './outputs.js';

const LIMIT_KEYS: readonly string[] = ['umask', 'ulimits', 'memory', 'cpus', 'pids', 'limitsPolicy'];
/** The settings of a process. They are written inside the mapping of `exec`, beside `script`, or beside a lone `image`. */
export const PROCESS_KEYS: readonly string[] = [
  'args',
  'env',
  'cwd',
  'stdin',
  'user',
  'files',
  'fetch',
  'outputs',
  'image',
  ...CONTAINER_KEYS,
  ...LIMIT_KEYS,
  'secrets',
  'secretEnv',
  'secretStdin',
];
const EXEC_KEYS: readonly string[] = ['command', 'script', ...PROCESS_KEYS];
const HTTP_KEYS: readonly string[] = [
  'url',
  'method',
  'headers',
  'body',
  'expectStatus',
  'requestTimeout',
  'maxRedirects',
  'maxSnoozes',
  'secrets',
  'secretHeaders',
  'secretBody',
];

/** Parses `exec`, which is a shell line, a list of words or a mapping. @throws JobFileError */
export function parseExec(exec: unknown, place: FilePlace): ExecTaskSpec {
  const task = execTask(exec, place);
  noticeEngineRun(task, place.at('exec', ''));
  return task;
}

/** Parses a job's `script`, and the settings of its process beside it. @throws JobFileError */
export function parseScript(job: Fields, place: FilePlace): ExecTaskSpec {
  const task = scriptTask(job, place);
  noticeEngineRun(task, place.at('script', ''));
  return task;
}

/** Parses a job that has an `image` but no command, and so runs the image's own. @throws JobFileError */
export function parseEntrypoint(job: Fields, place: FilePlace): ExecTaskSpec {
  return { command: '', ...processFields(job, place) };
}

function noticeEngineRun(task: ExecTaskSpec, place: FilePlace): void {
  const call = engineRunIn(task);
  if (call !== undefined) place.notice(engineRunText(call, 'image:'));
}

function scriptTask(job: Fields, place: FilePlace): ExecTaskSpec {
  return { command: '', script: scriptText(job['script'], place.at('script')), ...processFields(job, place) };
}

function scriptText(script: unknown, place: FilePlace): string {
  if (Array.isArray(script)) throw malformed(place, 'is a list: write script: | and the lines below it');
  if (isFields(script))
    throw malformed(place, 'is a mapping: give it the text, and write env, cwd and so on beside it');
  const text = script === null ? '' : scalar(script, place);
  if (text.trim() === '') throw malformed(place, 'is empty: write script: | and the lines below it');
  return text;
}

function execTask(exec: unknown, place: FilePlace): ExecTaskSpec {
  if (typeof exec === 'string' || exec instanceof Literal) return shellTask(scalar(exec, place));
  if (Array.isArray(exec)) return wordsOf(exec, place);
  if (!isFields(exec))
    throw malformed(place, 'has an exec that is neither a shell line, a list of words nor a mapping');
  return execFields(exec, place.at('exec'));
}

function wordsOf(list: readonly unknown[], place: FilePlace): ExecTaskSpec {
  const [command, ...args] = textsOf(list, place.at('exec'));
  if (command === undefined) throw malformed(place, 'has an empty exec');
  return { command, args };
}

function textsOf(list: readonly unknown[], place: FilePlace): string[] {
  return list.map((word, index) => scalar(word, place.at(index, '')));
}

function execFields(exec: Fields, at: FilePlace): ExecTaskSpec {
  refuseUnknown(exec, EXEC_KEYS, at);
  if ('image' in exec && !('command' in exec || 'script' in exec)) return parseEntrypoint(exec, at);
  needsOne(exec, ['command', 'script'], at);
  if (exec['script'] !== undefined) return scriptTask(exec, at);
  return { command: scalar(exec['command'], at.at('command')), ...processFields(exec, at) };
}

function processFields(exec: Fields, at: FilePlace): Omit<ExecTaskSpec, 'command'> {
  const { args = [], env, cwd, stdin, user, files, fetch, outputs } = exec;
  if (!Array.isArray(args)) throw malformed(at, 'has args that are not a list');
  const limits = parseLimits(exec, at);
  return {
    args: textsOf(args, at.at('args')),
    ...(env === undefined ? {} : { env: textMap(env, at.at('env')) }),
    ...(cwd === undefined ? {} : { cwd: scalar(cwd, at.at('cwd')) }),
    ...(stdin === undefined ? {} : { stdin: bytesOf(stdin, at.at('stdin')) }),
    ...(user === undefined ? {} : { user: scalar(user, at.at('user')) }),
    ...(files === undefined ? {} : { files: parseFiles(files, at.at('files')) }),
    ...(fetch === undefined ? {} : { fetch: parseFetch(fetch, at.at('fetch')) }),
    ...(outputs === undefined ? {} : { outputs: parseOutputs(outputs, at.at('outputs')) }),
    ...imageField(exec, at),
    ...containerSettings(exec, at),
    ...(Object.keys(limits).length === 0 ? {} : { limits }),
    ...secretFields(exec, at, 'secretEnv', 'secretStdin'),
  };
}

/**
 * Parses the job-file keys that mark parts of a task as secret. `namesKey` is the name of the key that lists the secret
 * environment variables or HTTP headers. `contentKey` is the name of the key that marks stdin or the HTTP body as
 * secret.
 */
function secretFields(task: Fields, at: FilePlace, namesKey: string, contentKey: string): Fields {
  const { secrets, [namesKey]: names, [contentKey]: content } = task;
  if (names !== undefined && !Array.isArray(names)) throw malformed(at.at(namesKey), 'needs a list of names');
  return {
    ...(secrets === undefined ? {} : { secrets: textMap(secrets, at.at('secrets')) }),
    ...(names === undefined ? {} : { [namesKey]: textsOf(names, at.at(namesKey)) }),
    ...(content === undefined ? {} : { [contentKey]: flag(content, at.at(contentKey)) }),
  };
}

function parseLimits({ umask, ulimits, memory, cpus, pids, limitsPolicy }: Fields, at: FilePlace): ExecLimits {
  return {
    ...(umask === undefined ? {} : { umask: parsedUmask(umask, at.at('umask')) }),
    ...(ulimits === undefined ? {} : { ulimits: ulimitsOf(ulimits, at.at('ulimits')) }),
    ...(memory === undefined ? {} : { memoryMaxBytes: parsed(memory, at.at('memory'), parseSize) }),
    ...(cpus === undefined ? {} : { cpuMaxPercent: percentOf(parsed(cpus, at.at('cpus'), parseCpus)) }),
    ...(pids === undefined ? {} : { pidsMax: wholeNumber(pids, at.at('pids')) }),
    ...(limitsPolicy === undefined ? {} : { policy: policyOf(limitsPolicy, at.at('limitsPolicy')) }),
  };
}

/** Parses a umask, which must be quoted: YAML reads an unquoted 027 as the decimal number 27. */
function parsedUmask(value: unknown, place: FilePlace): number {
  if (isNumber(value)) throw malformed(place, 'must be octal in quotes, such as "027"');
  return parsed(value, place, parseUmask);
}

function ulimitsOf(value: unknown, place: FilePlace): NonNullable<ExecLimits['ulimits']> {
  if (!isFields(value)) throw malformed(place, 'needs a mapping of names to limits');
  return Object.entries(value).map(([name, limit]) =>
    parsed(limit, place.at(name, ''), (text) => parseUlimit(`${name}=${text}`)),
  );
}

function policyOf(value: unknown, place: FilePlace): NonNullable<ExecLimits['policy']> {
  if (value !== 'require' && value !== 'prefer') throw malformed(place, 'must be require or prefer');
  return value;
}

/** Parses `http`, which is a URL or a mapping. @throws JobFileError */
export function parseHttp(http: unknown, place: FilePlace): HttpTaskSpec {
  if (typeof http === 'string') return { url: http };
  if (!isFields(http)) throw malformed(place, 'has an http that is neither a URL nor a mapping');
  const at = place.at('http');
  refuseUnknown(http, HTTP_KEYS, at);
  const { url, method, headers, body, expectStatus, requestTimeout, maxRedirects, maxSnoozes } = http;
  return {
    url: scalar(url, at.at('url')),
    ...(method === undefined ? {} : { method: scalar(method, at.at('method')).toUpperCase() }),
    ...(headers === undefined ? {} : { headers: textMap(headers, at.at('headers')) }),
    ...(body === undefined ? {} : { body: bytesOrJson(body, at.at('body')) }),
    ...(expectStatus === undefined ? {} : { expectedStatuses: statusesOf(expectStatus, at.at('expectStatus')) }),
    ...(requestTimeout === undefined ? {} : { requestTimeoutMs: duration(requestTimeout, at.at('requestTimeout')) }),
    ...(maxRedirects === undefined ? {} : { maxRedirects: wholeNumber(maxRedirects, at.at('maxRedirects')) }),
    ...(maxSnoozes === undefined ? {} : { maxSnoozes: wholeNumber(maxSnoozes, at.at('maxSnoozes')) }),
    ...secretFields(http, at, 'secretHeaders', 'secretBody'),
  };
}

function statusesOf(value: unknown, place: FilePlace): NonNullable<HttpTaskSpec['expectedStatuses']> {
  const list: unknown[] = Array.isArray(value) ? value : [value];
  return list.flatMap((part, index) => parsed(part, place.at(index, ''), parseStatuses));
}
