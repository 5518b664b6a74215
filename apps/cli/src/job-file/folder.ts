import { readdirSync, statSync } from 'node:fs';
import { delimiter, join } from 'node:path';
import { UsageError } from '@synod/config';
import { FILE_NAME } from '@synod/job-file';
import type { CliSession } from '../session/session.js';
import { shellWord } from '../text/shell-word.js';

/**
 * Throws if the command to submit is a local folder, such as `jobs/`. The user most likely meant the job files in it. A
 * plain name may be both a folder here and a program on a worker, so it is refused only if nothing suggests a program.
 */
export function refuseFolderAsCommand(
  { argv, io }: Pick<CliSession, 'argv' | 'io'>,
  [word = '', ...others]: readonly string[],
): void {
  if (/\/|^\.\.?$/.test(word)) return refuseFolder(word);
  if (others.length > 0 || argv.includes('--') || jobFileEndings(word).length === 0) return;
  const isProgram = (io.env['PATH'] ?? '').split(delimiter).some((folder) => kindOf(join(folder, word)) === 'file');
  if (!isProgram) refuseFolder(word);
}

/** Throws if the path is a folder, with the command that submits the job files in it. */
export function refuseFolder(path: string): void {
  if (kindOf(path) !== 'folder' && !/^\S*\/$/.test(path)) return;
  const folder = shellWord(path.replace(/\/*$/, '/'));
  const patterns = jobFileEndings(path).map((ending) => `${folder}*${ending}`);
  const text =
    patterns.length === 0
      ? `${path} is not a command, a job file or a folder with job files; name a .yaml or .json file, or a command after --`
      : `${path} is a folder; to submit the job files in it: synod submit ${patterns.join(' ')}`;
  throw new UsageError({ code: 'invalidValue', option: path }, text);
}

/** Returns the distinct endings of the job files in a folder, such as `.yaml`. Empty if the folder can't be read. */
function jobFileEndings(folder: string): string[] {
  try {
    const names = readdirSync(folder).filter((name) => !name.startsWith('.'));
    return [...new Set(names.flatMap((name) => FILE_NAME.exec(name)?.[0] ?? []))].sort();
  } catch {
    return [];
  }
}

function kindOf(path: string): 'folder' | 'file' | undefined {
  try {
    return statSync(path).isDirectory() ? 'folder' : 'file';
  } catch {
    return undefined;
  }
}
