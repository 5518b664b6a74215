import { mkdir } from 'node:fs/promises';
import { dirname, join, parse, resolve } from 'node:path';
import { SynodClientError, type Bundle, type Schedule } from '@synod/client';
import { bundlesOf, mapBundles } from '@synod/job-file';
import { CliError, describeFailure, EXIT } from '../errors/failure.js';
import { writeAtomically } from '../io/atomic-write.js';
import type { CliSession } from '../session/session.js';

/**
 * Writes the bundles of the schedules to a folder beside the exported job file, and returns the schedules with the key
 * `archive` in each bundle that was written. Archives keep their ids exactly, whereas unpacked files would be subject
 * to the `.gitignore` of wherever the export is kept. `file` is undefined for standard output, where nothing can be
 * written.
 */
export async function exportBundles(
  session: CliSession,
  schedules: readonly Schedule[],
  file: string | undefined,
): Promise<Schedule[]> {
  const archives = new Map<string, string>();
  for (const { scheduleId, spec } of schedules) {
    const missing = bundlesOf(spec.job).filter(({ sha256 }) => !archives.has(sha256));
    if (missing.length === 0) continue;
    const leftOut = `the files of schedule ${scheduleId} are not in it, so another cluster will refuse that schedule`;
    if (file === undefined) {
      session.note(`${leftOut}: export to a file, and they are written beside it`);
      continue;
    }
    try {
      for (const sha256 of new Set(missing.map((bundle) => bundle.sha256)))
        archives.set(
          sha256,
          await writeBeside(file, `${sha256}.tar.gz`, await session.client.bundles.download(sha256)),
        );
    } catch (error) {
      if (!(error instanceof SynodClientError) || !['permissionDenied', 'notFound'].includes(error.code)) throw error;
      session.note(`${leftOut}: ${describeFailure(error).line}`);
      session.exitStatus = EXIT.failure;
    }
  }
  if (file !== undefined && archives.size > 0)
    session.note(`the schedules' files are in ${exportFolder(file)}: keep it beside ${file}`);

  const withArchive = (bundle: Bundle) =>
    archives.has(bundle.sha256) ? { archive: archives.get(bundle.sha256), ...bundle } : bundle;
  return schedules.map((schedule) => ({
    ...schedule,
    spec: { ...schedule.spec, job: mapBundles(schedule.spec.job, withArchive) },
  }));
}

function folderName(file: string): string {
  return `${parse(file).name}.files`;
}

/** The folder for the files that belong to an exported job file. */
export function exportFolder(file: string): string {
  return join(dirname(file), folderName(file));
}

/** Writes a file into the {@link exportFolder}, and returns its path relative to the job file. */
export async function writeBeside(file: string, fileName: string, content: Uint8Array): Promise<string> {
  const name = `${folderName(file)}/${fileName}`;
  const path = resolve(dirname(file), name);
  await mkdir(dirname(path), { mode: 0o700 }).catch((error: NodeJS.ErrnoException) => {
    if (error.code !== 'EEXIST') throw new CliError('fileUnreadable', `the export can't be written: ${error.message}`);
  });
  await writeAtomically(path, [content], 'the export');
  return name;
}
