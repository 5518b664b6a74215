import { checkJobFiles, type CheckedJobFiles, type SubmissionFlags } from '@synod/job-file/check';
import { Packer } from '../files/packer.js';
import type { CliIo } from '../io/io.js';
import { nameOfFile, readText, readTextFile } from '../io/text-file.js';

export { inOrderOfWaits, limitsInOrder, noticeIfValid } from '@synod/job-file/check';

/** Checks job files on this host's disk, and packs the files that they name. The path `-` means standard input. */
export function checkLocalFiles(
  io: CliIo,
  paths: readonly string[],
  submission?: SubmissionFlags,
): Promise<CheckedJobFiles> {
  const source = {
    nameOf: nameOfFile,
    read: (path: string) => readText(io, path),
    readIncluded: readTextFile,
    packer: new Packer(),
  };
  return checkJobFiles(source, paths, submission);
}
