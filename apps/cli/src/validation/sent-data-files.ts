import { dirname, resolve, sep } from 'node:path';
import { decodeText, MAX_TEXT_BYTES, readBytes } from '@synod/config';
import { bundlesOf, jobsIn, localSourceOf, Notices, parseJobFile, Recovery } from '@synod/job-file';

/** Matches a key that a job file needs in order to define anything. */
const JOB_FILE_KEY = /\b(queues|schedules|notifications|workdays|jobs|exec|script|handler|http)["']?\s*:(?!\/\/)/;

/**
 * Leaves out the YAML and JSON files that are data for jobs, such as `config.yaml` in `files: [config.yaml]`. A file
 * with a key of a job file is always kept, even if it is sent too, so that a mistake in it is reported.
 */
export function withoutSentData(paths: readonly string[]): string[] {
  const jobFiles = new Set(paths.filter((path) => JOB_FILE_KEY.test(textOf(path))));
  if (jobFiles.size === paths.length) return [...paths];
  const sent = [...jobFiles].flatMap(pathsSentBy);
  const isSent = (path: string) => sent.some((named) => path === named || path.startsWith(named + sep));
  return paths.filter((path) => jobFiles.has(path) || !isSent(resolve(path)));
}

/** Returns the absolute paths that a job file names in `files`. Its mistakes are reported later, when it is checked. */
function pathsSentBy(path: string): string[] {
  try {
    const file = parseJobFile(textOf(path), path, new Notices(), new Recovery(() => undefined));
    return jobsIn(file)
      .flatMap(bundlesOf)
      .filter((bundle) => localSourceOf(bundle) !== undefined)
      .flatMap(({ paths = [] }) => paths.map((named) => resolve(dirname(path), named)));
  } catch {
    return [];
  }
}

function textOf(path: string): string {
  try {
    return decodeText(readBytes(path, MAX_TEXT_BYTES), path);
  } catch {
    return '';
  }
}
