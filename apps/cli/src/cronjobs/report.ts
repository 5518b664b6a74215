import type { Fields } from '@synod/job-file';

/** What the import has to say about one CronJob. */
export class Report {
  /** Why the CronJob can't keep its meaning. A CronJob with a problem is not imported. */
  readonly problems: string[] = [];
  /** How the schedule will differ from the CronJob. */
  readonly notes: string[] = [];

  /** Records a problem for each of these fields, which no rule of the import has used. */
  refuseFields(fields: Fields, path: string): void {
    for (const key of Object.keys(fields))
      this.problems.push(`${path}${key} has no equivalent in Synod: remove it if the job can do without`);
  }
}
