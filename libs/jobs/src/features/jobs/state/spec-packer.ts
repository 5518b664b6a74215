import { jobSpec } from '../job.js';
import { record } from '../../../record-declarations/records.js';
import { readAll } from '../../../record-declarations/shape.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { JobEntry } from './job-entry.js';

const { task, labels, ...termFields } = jobSpec.fields;
const jobDetails = record({ task, labels });
const jobTerms = record(termFields);

/** The part of a spec in which jobs mostly differ. */
type JobDetails = ValueOf<typeof jobDetails>;
/** All the rest: where, when and how often a job runs. */
export type JobTerms = ValueOf<typeof jobTerms>;

/** The details of some jobs, as one text. */
export interface SpecPack {
  at(place: number): JobDetails;
}

/** Fewer would save nothing. */
const MIN_JOBS = 4;

/**
 * Packs the specs of jobs that wait. As objects, those of a million different jobs take 400 MB, and V8 looks at each of them in every full
 * collection of garbage. It changes memory, never a result.
 */
export class SpecPacker {
  private lastTerms: JobTerms | undefined = undefined;
  /** Jobs are mostly read in order, so one pack stays open. */
  private readonly open: OpenPack = { pack: undefined, details: [] };

  /** The jobs of one page. Packs are made anew, so that none keeps the details of jobs that have gone. */
  pack(page: readonly JobEntry[]): void {
    const jobs = page.filter((job) => job.isPackable);
    if (jobs.length < MIN_JOBS) {
      for (const job of jobs) if (job.isPacked) job.unpack();
      return;
    }
    const json = JSON.stringify(jobDetails.write(jobs.map(({ spec }) => spec)));
    const pack = new JsonPack(json, jobs.length, this.open);
    jobs.forEach((job, place) => job.pack(this.termsOf(job.terms), pack, place));
  }

  /** Those of the job before, if they are equal. */
  private termsOf(given: JobTerms & Partial<JobDetails>): JobTerms {
    if (this.lastTerms === undefined || !jobTerms.equal(this.lastTerms, given)) {
      const { task: _task, labels: _labels, ...terms } = given;
      this.lastTerms = terms;
    }
    return this.lastTerms;
  }
}

interface OpenPack {
  pack: SpecPack | undefined;
  details: readonly JobDetails[];
}

class JsonPack implements SpecPack {
  constructor(
    private readonly json: string,
    private readonly size: number,
    private readonly open: OpenPack,
  ) {}

  at(place: number): JobDetails {
    const { open } = this;
    if (open.pack !== this) {
      open.details = readAll(jobDetails, JSON.parse(this.json), this.size);
      open.pack = this;
    }
    return open.details[place] as JobDetails;
  }
}
