import { plainName } from '../plain-name.js';
import type { FilePlace } from './file-place.js';
import type { JobFile } from './job-file.js';
import { placeOfParameter } from './parameters.js';
import type { ScheduleOfFile } from './schedules.js';
import { placeInStep } from './steps.js';

/**
 * Returns a function that maps a field of the submit request, such as `specs[2].queue`, to its location in the job
 * files. A field that belongs to none of the jobs is returned as it is.
 */
export function placesOf(files: readonly Pick<JobFile, 'jobs' | 'places'>[]): (field: string) => FilePlace | string {
  const jobs = files.flatMap((file) => file.jobs);
  const places = files.flatMap((file) => file.places);
  return (field) => {
    const [, index, rest = ''] = /^specs\[(\d+)\]\.?(.*)$/.exec(field) ?? [];
    const job = jobs[Number(index)];
    const place = places[Number(index)];
    return placeInStep(job, rest) ?? placeOfParameter(job?.params, rest) ?? place?.field(plainName(rest)) ?? field;
  };
}

/** Maps a field of the request that sets a schedule to its location in the job file. */
export function placeInSchedule({ place, spec }: Pick<ScheduleOfFile, 'place' | 'spec'>, field: string): FilePlace {
  // The request nests `timeZone` and `dst` in `cron`, but a job file has them next to it.
  const key = plainName(field).replace(/^cron\./, '');
  return placeInStep(spec.job, field) ?? placeOfParameter(spec.params, field) ?? place.field(key);
}
