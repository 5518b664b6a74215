import type {
  ExecLimits,
  ExecTaskSpec,
  HandlerTaskSpec,
  HttpTaskSpec,
  JobSpec,
  StatusRange,
  WaitTaskSpec,
} from '@synod/client';
import { formatDuration } from '@synod/config/duration';
import type { Fields } from '../read/fields.js';
import { mountText } from '../values/containers.js';
import { shellTask } from '../values/shell-text.js';

// The inverse of `read/tasks.ts`: serializes a job's task in the shortest job-file form that loses nothing.

/**
 * Whether this version of the CLI understands the type of the job's task. A newer server may send a type that this CLI
 * doesn't know. Such a task is decoded as an `exec` task with an empty command.
 */
export function isKnown({ exec, onFailure }: JobSpec): boolean {
  const isKnownTask = exec?.command !== '' || (exec.script ?? exec.image) !== undefined;
  return isKnownTask && (onFailure === undefined || isKnown(onFailure));
}

/** Returns the job-file keys that define the job's task. */
export function taskFields({ exec, http, handler, wait }: JobSpec): Fields {
  if (wait !== undefined) return { wait: waitForm(wait) };
  if (exec !== undefined) return { ...containerFields(exec), ...commandFields(exec) };
  if (http !== undefined) return { http: httpForm(http) };
  return handler === undefined ? {} : handlerFields(handler);
}

/** An export that has written a stored payload to a file gives its path as `payloadFile`. */
function handlerFields(task: HandlerTaskSpec & { readonly payloadFile?: string }): Fields {
  const { handler, payload, payloadFile, payloadRef, secretPayload } = task;
  return {
    handler,
    ...contentOf('payload', payload),
    ...(payloadRef && { payloadRef: { sha256: payloadRef.sha256, sizeBytes: payloadRef.sizeBytes } }),
    ...filled({ payloadFile, secretPayload }),
  };
}

function containerFields({ image, pull, mounts, network, podTemplate }: ExecTaskSpec): Fields {
  return filled({ image, pull, mounts: mounts?.map(mountText), network, podTemplate });
}

function commandFields(exec: ExecTaskSpec): Fields {
  const { command, script, image, args } = exec;
  if (command !== '' || (script ?? image) === undefined) return { exec: execForm(exec) };
  return { ...filled({ script, args }), ...processFields(exec) };
}

/** Serializes an exec task as a shell line, a list of words, or a mapping. */
function execForm(exec: ExecTaskSpec): unknown {
  const { command, args = [] } = exec;
  const others = processFields(exec);
  if (Object.keys(others).length > 0) return { command, ...(args.length === 0 ? {} : { args }), ...others };
  const [flag, line, ...more] = args;
  const isShellLine = command === 'sh' && flag === '-c' && line !== undefined && more.length === 0;
  // Text with a `#!` line would be read back as a script.
  return isShellLine && shellTask(line).script === undefined ? line : [command, ...args];
}

function processFields(exec: ExecTaskSpec): Fields {
  const { env, cwd, stdin, user, limits, secrets, secretEnv, secretStdin, files, fetch, outputs } = exec;
  return {
    ...filled({ env, secrets, secretEnv, secretStdin, cwd, user }),
    ...filled({ files, fetch, outputs }),
    ...contentOf('stdin', stdin),
    ...limitFields(limits),
  };
}

function limitFields({ umask, ulimits = [], memoryMaxBytes, cpuMaxPercent, pidsMax, policy }: ExecLimits = {}): Fields {
  return {
    ...(umask === undefined ? {} : { umask: umask.toString(8).padStart(3, '0') }),
    ...(ulimits.length === 0 ? {} : { ulimits: Object.fromEntries(ulimits.map(ulimitField)) }),
    ...(memoryMaxBytes === undefined ? {} : { memory: sizeText(memoryMaxBytes) }),
    ...(cpuMaxPercent === undefined ? {} : { cpus: cpuMaxPercent / 100 }),
    ...(pidsMax === undefined ? {} : { pids: pidsMax }),
    ...(policy === undefined ? {} : { limitsPolicy: policy }),
  };
}

function ulimitField({ name, soft, hard }: NonNullable<ExecLimits['ulimits']>[number]): [string, string] {
  const text = (limit: number): string => (limit === -1 ? 'unlimited' : String(limit));
  return [name, soft === hard ? text(soft) : `${text(soft)}:${text(hard)}`];
}

/** Formats a size in the largest unit that divides it evenly. */
function sizeText(bytes: number): string {
  const [unit, size] = (
    [
      ['g', 2 ** 30],
      ['m', 2 ** 20],
      ['k', 2 ** 10],
    ] as const
  ).find(([, unitBytes]) => bytes % unitBytes === 0) ?? ['', 1];
  return `${bytes / size}${unit}`;
}

/** Serializes an HTTP task as a plain URL, or as a mapping if it has other settings. */
function httpForm({ url, method = 'GET', headers, body, expectedStatuses = [], ...others }: HttpTaskSpec): unknown {
  const { requestTimeoutMs, maxRedirects, maxSnoozes, secrets, secretHeaders, secretBody } = others;
  const fields = {
    ...(method === 'GET' ? {} : { method }),
    ...filled({ headers, secrets, secretHeaders, secretBody }),
    ...contentOf('body', body),
    ...(expectedStatuses.length === 0 ? {} : { expectStatus: expectedStatuses.map(statusText) }),
    ...(requestTimeoutMs === undefined ? {} : { requestTimeout: formatDuration(requestTimeoutMs) }),
    ...(maxRedirects === undefined ? {} : { maxRedirects }),
    ...(maxSnoozes === undefined ? {} : { maxSnoozes }),
  };
  return Object.keys(fields).length === 0 ? url : { url, ...fields };
}

function waitForm({ schedule, daysBefore = 0, throughDaysBefore, prompt, timeoutMs }: WaitTaskSpec): Fields {
  const days = throughDaysBefore ? `${daysBefore}-${throughDaysBefore}` : daysBefore;
  return {
    ...filled({ schedule }),
    ...(days === 0 ? {} : { daysBefore: days }),
    ...filled({ prompt, timeout: timeoutMs ? formatDuration(timeoutMs) : undefined }),
  };
}

function statusText({ from, to }: StatusRange): string | number {
  return to === 0 || to === from ? from : `${from}-${to}`;
}

/** Serializes bytes as text if they are valid UTF-8. Other bytes are kept, and YAML writes them as `!!binary`. */
function contentOf(key: string, bytes: Uint8Array | undefined): Fields {
  if (bytes === undefined || bytes.length === 0) return {};
  try {
    return { [key]: new TextDecoder('utf-8', { fatal: true, ignoreBOM: true }).decode(bytes) };
  } catch {
    return { [key]: bytes };
  }
}

/** Drops the fields that are undefined, false or empty. */
function filled(fields: Fields): Fields {
  return Object.fromEntries(
    Object.entries(fields).filter(
      ([, value]) => value === true || (value !== undefined && Object.keys(value as object | string).length > 0),
    ),
  );
}
