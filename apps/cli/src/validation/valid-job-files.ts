import type { JobFile } from '@synod/job-file';
import type { SubmissionFlags } from '@synod/job-file/check';
import { CliError, EXIT } from '../errors/failure.js';
import { refuseFolder } from '../job-file/folder.js';
import { refuseUnknownValues } from '../job-options/parameter-flag.js';
import type { CliSession } from '../session/session.js';
import { targetsMissingInCluster } from './unknown-targets.js';

/**
 * Reads job files that are submitted together, and prints their warnings on stderr. A name that is defined twice is
 * only a warning, because a later file may override an earlier one. @throws CliError `fileMalformed`
 */
export async function readValidJobFiles(
  session: CliSession,
  paths: readonly string[],
  flags: SubmissionFlags = {},
): Promise<readonly JobFile[]> {
  for (const path of paths) if (path !== '-') refuseFolder(path);
  // The validation code is loaded on demand, so that other commands start without it.
  const { checkLocalFiles } = await import('./check-local-files.js');
  const { files, problems, duplicates, notices, reminders } = await checkLocalFiles(session.io, paths, flags);
  // A misspelled name is reported first, because it explains a missing value. A malformed job has no known names.
  const jobs = files.flatMap((file) => file.jobs);
  if (problems.length === 0 || jobs.some(({ params }) => params !== undefined)) refuseUnknownValues(jobs, flags);
  const [first, second] = problems;
  if (second !== undefined) {
    for (const { message } of problems) session.note(message);
    throw new CliError('fileMalformed', `found ${problems.length} problems; nothing was changed`, EXIT.usage);
  }
  if (first !== undefined) throw new CliError('fileMalformed', first.message, EXIT.usage);
  for (const notice of [...notices, ...reminders]) session.note(notice);
  for (const { message } of duplicates) session.note(`${message}; the later definition replaces the earlier one`);
  for (const notice of await targetsMissingInCluster(session.client, files)) session.note(notice);
  return files;
}
