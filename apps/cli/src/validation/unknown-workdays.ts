import type { SynodClient } from '@synod/client';
import type { JobFile } from '@synod/job-file';
import { CliError, EXIT } from '../errors/failure.js';

/**
 * Checks that each set of working days that a schedule names is defined in the files or exists in the cluster. Without
 * this check, the cluster would refuse the schedule after earlier definitions were applied.
 * @throws CliError `fileMalformed`
 */
export async function refuseUnknownWorkdays(
  client: { readonly workdays: Pick<SynodClient['workdays'], 'list'> },
  files: readonly JobFile[],
): Promise<void> {
  const known = new Set(files.flatMap((file) => file.workdays).map(({ name }) => name));
  const schedules = files.flatMap((file) => file.schedules);
  const findUnknown = () => schedules.find(({ spec }) => spec.workdays !== undefined && !known.has(spec.workdays));
  if (findUnknown() === undefined) return;
  for (const { name } of await client.workdays.list()) known.add(name);
  const schedule = findUnknown();
  if (schedule === undefined) return;
  const advice =
    known.size === 0
      ? 'define it under workdays: at the top of a job file'
      : `known are ${[...known].sort().join(', ')}`;
  const problem = `there is no set of working days ${schedule.spec.workdays}; ${advice}`;
  throw new CliError('fileMalformed', `${String(schedule.place.field('workdays'))}: ${problem}`, EXIT.usage);
}
