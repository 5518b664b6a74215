import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { UsageError } from '@synod/config';
import { FILE_NAME } from '@synod/job-file';
import { shellWord } from '../text/shell-word.js';

/** Whether an argument names a job file instead of a command. `-` is standard input. */
export function isJobFileName(word: string): boolean {
  return word === '-' || FILE_NAME.test(word);
}

/**
 * Throws if the command to submit is just the name of a local data file, such as `jobs.txt`. The user most likely meant
 * to submit the jobs listed in that file, not to run the file as a program.
 */
export function refuseDataFile([word = '', ...others]: readonly string[]): void {
  if (word === '-') {
    const text = '- is not a command; to submit the jobs on standard input: synod submit -';
    throw new UsageError({ code: 'invalidValue', option: word }, text);
  }
  if (others.length > 0 || !/\.[a-z\d]+$/i.test(word) || !isDataFile(word)) return;
  const way = /cron/i.test(word) ? 'import crontab' : 'submit -f';
  const text = `${word} is a file that can't be executed; to submit the jobs in it: synod ${way} ${shellWord(word)}`;
  throw new UsageError({ code: 'invalidValue', option: word }, text);
}

/**
 * Returns true if the path is a local file that is neither executable nor a script. Returns false for a path that can't
 * be read here, because it may name a program that exists on a worker.
 */
function isDataFile(path: string): boolean {
  try {
    const found = statSync(path);
    if (!found.isFile() || (found.mode & 0o111) !== 0) return false;
    return !isScript(path);
  } catch {
    return false;
  }
}

function isScript(path: string): boolean {
  const start = Buffer.alloc(2);
  const file = openSync(path, 'r');
  try {
    readSync(file, start);
  } finally {
    closeSync(file);
  }
  return start.toString('latin1') === '#!';
}
