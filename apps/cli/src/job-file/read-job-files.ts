import { checkKeys, JobFileError, Notices, packJobFile, parseJobFile, Recovery, type JobFile } from '@synod/job-file';
import { Packer } from '../files/packer.js';
import { nameOfFile, readText, readTextFile } from '../io/text-file.js';
import type { CliSession } from '../session/session.js';
import { refuseFolder } from './folder.js';

/**
 * Reads and parses job files, packs the files that they name, and prints their notices on stderr. The file name `-`
 * means standard input. @throws JobFileError
 */
export async function readJobFiles(session: CliSession, names: readonly string[]): Promise<JobFile[]> {
  const files: JobFile[] = [];
  const notices = new Notices();
  const packer = new Packer();
  for (const name of names) {
    if (name !== '-') refuseFolder(name);
    const file = parseJobFile(
      await readText(session.io, name),
      nameOfFile(name),
      notices,
      new Recovery(),
      readTextFile,
    );
    // A retry doesn't use the file's idempotency key.
    checkKeys(file, true);
    files.push(await packJobFile(file, packer));
  }
  // The validation code is loaded on demand, so that other commands start without it.
  const { noticeIfValid } = await import('../validation/check-local-files.js');
  for (const file of files) noticeIfValid(file);
  const [error] = notices.errors();
  if (error !== undefined) throw new JobFileError('fileMalformed', error);
  for (const notice of notices.lines()) session.note(notice);
  return files;
}
