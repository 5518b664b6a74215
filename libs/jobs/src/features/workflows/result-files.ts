import type { ExecTask } from '../../model/records/jobs/job.js';

/**
 * Matches each use of the folder of results, as in `"$SYNOD_RESULTS"/list` or `environ["SYNOD_RESULTS"] + "/list"`. The
 * group is the name of the file, if that is written out in full. Changing it needs a new feature level.
 */
const RESULT_FILES = /\bSYNOD_RESULTS\b(?:["'\]})]*(?: ?\+ ?["'])?\/["']?([\w-]+(?:\.outcomes)?)(?![\w*?[{$-]))?/g;

/** Returns the files in `$SYNOD_RESULTS` that a command's text names. Undefined stands for any other use of the folder. */
export function resultFilesNamedBy({ command, script = '', args, env }: ExecTask): ReadonlySet<string | undefined> {
  const texts = [command, script, ...args, ...Object.values(env)];
  return new Set(texts.flatMap((text) => [...text.matchAll(RESULT_FILES)].map(([, name]) => name)));
}
