import { existsSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import type { Attempt, ExecTaskSpec, Job } from '@synod/client';
import { shellWord } from '../text/shell-word.js';

/** Matches what agents, shells and common interpreters say about a file that isn't there. */
const MISSING =
  /no such file|not found|can(?:'t|not|\snot) (?:open|find)|could not open|does not exist|no module named/i;
const WORD = /[\p{L}\p{N}_./@+-]+/gu;
/** Matches a word that is quoted, or that has a dot or a slash. Other words of an error message are just prose. */
const NAME_IN_MESSAGE = /(?<=['"])[^'"\s]+(?=['"])|[\p{L}\p{N}_@+-]*(?:[./]+[\p{L}\p{N}_@+-]+)+/gu;
const PYTHON_MODULE = /No module named '?(\w+)/;

/**
 * Returns advice if a job seems to have failed for lack of a file that exists here and wasn't sent. The file is looked
 * for beside the job's job file, or in the current directory if the job has none. For a workflow or an array, pass the
 * child job that failed.
 */
export function unsentFileHint(job: Job, failedChild?: Job): string | undefined {
  const { state, spec, attempts } = failedChild ?? job;
  const { exec } = spec;
  const attempt = attempts.at(-1);
  if (state !== 'failed' || attempt === undefined || exec === undefined || exec.cwd) return undefined;
  // Jobs that were submitted together record all their job files.
  const jobFiles = job.file === '' ? [] : job.file.split(', ');
  const directories = jobFiles.length === 0 ? [resolve()] : jobFiles.map((jobFile) => dirname(jobFile));
  for (const name of missingNames(exec, attempt)) {
    const path = directories.map((directory) => unsentPath(exec, directory, name)).find((it) => it !== undefined);
    if (path === undefined) continue;
    const remedy =
      jobFiles.length === 0
        ? `add --with ${shellWord(path)}, or files: [${path}] in a job file`
        : `add files: [${path}] to the job file`;
    return `${path} is on this machine, but wasn't sent with the job: ${remedy}`;
  }
  return undefined;
}

/** Lists the names that the attempt reports as missing, as the job would have written them. */
function missingNames({ command, args = [], script = '' }: ExecTaskSpec, attempt: Attempt): Set<string> {
  const tails = [attempt.stderrTail, attempt.stdoutTail].map((tail) => Buffer.from(tail).toString());
  const lines = [attempt.message, ...tails].flatMap((text) => text.split('\n')).filter((line) => MISSING.test(line));
  // An interpreter may report an absolute path on the worker, so the job's own words are tried first.
  const ownWords = [...new Set([command, ...args, script].flatMap((text) => [text, ...(text.match(WORD) ?? [])]))];
  return new Set(
    lines.flatMap((line) => {
      const module = PYTHON_MODULE.exec(line)?.[1];
      if (module !== undefined) return [`${module}.py`, module];
      return [...ownWords.filter((word) => mentions(line, word)), ...(line.match(NAME_IN_MESSAGE) ?? [])];
    }),
  );
}

/** Whether a line has the path as a whole word, or as the end of a longer path. */
function mentions(line: string, path: string): boolean {
  const name = path.replace(/^\.\//, '');
  if (!line.includes(name)) return false;
  return name.includes(' ') || (line.match(WORD) ?? []).some((word) => word === name || word.endsWith(`/${name}`));
}

/** Returns the name relative to `directory`, if it exists there and no bundle of the task was meant to hold it. */
function unsentPath({ files = [] }: ExecTaskSpec, directory: string, name: string): string | undefined {
  const absolute = resolve(directory, name);
  if (!absolute.startsWith(directory + sep) || !existsSync(absolute)) return undefined;
  const sent = files.flatMap(({ paths = [] }) => paths).map((path) => resolve(directory, path));
  const isSent = sent.some((path) => absolute === path || absolute.startsWith(path + sep));
  return isSent ? undefined : relative(directory, absolute);
}
