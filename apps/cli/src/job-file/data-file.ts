import { closeSync, openSync, readSync, statSync } from 'node:fs';
import { UsageError } from '@synod/config';
import { shellWord } from '../text/shell-word.js';

/** A command is looked for on the workers, but jobs.txt that lies here is meant as a file of jobs. */
export function refuseDataFile([word = '', ...others]: readonly string[]): void {
  if (others.length > 0 || !/\.[a-z\d]+$/i.test(word) || !isDataFile(word)) return;
  const way = /cron/i.test(word) ? 'import crontab' : 'submit -f';
  const text = `${word} is a file that can't be executed; to submit the jobs in it: synod ${way} ${shellWord(word)}`;
  throw new UsageError({ code: 'invalidValue', option: word }, text);
}

/** Neither a program nor a script. What can't be read here may be either on a worker. */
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
