import { jobSpec } from '../job.js';
import { record } from '../../../record-declarations/records.js';
import { readAll } from '../../../record-declarations/shape.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { JobEntry } from './job-entry.js';

const { task, labels, ...termFields } = jobSpec.fields;
const jobDetails = record({ task, labels });
const jobTerms = record(termFields);

/** The fields of a spec that usually differ between jobs. */
type JobDetails = ValueOf<typeof jobDetails>;
/** The fields of a spec other than task and labels: where, when and how often a job runs. */
export type JobTerms = ValueOf<typeof jobTerms>;

/** The tasks and labels of several jobs, stored as one string. */
export interface SpecPack {
  at(place: number): JobDetails;
}

/** Packing fewer jobs than this would save no memory. */
const MIN_JOBS = 4;

/**
 * Packs the specs of waiting jobs into strings. As objects, a million different specs take 400 MB, and V8 visits each
 * of them in every full garbage collection. Packing affects memory use, never a result.
 */
export class SpecPacker {
  private lastTerms: JobTerms | undefined = undefined;
  /** The most recently decoded pack. Jobs are mostly read in order, so caching one pack is enough. */
  private readonly open: OpenPack = { pack: undefined, details: [] };

  /**
   * Serializes the tasks and labels of one checkpoint page's jobs into one string. The string is rebuilt each time, so
   * that it does not keep the data of removed jobs in memory.
   */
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

  /** Returns the spec's fields other than task and labels. Reuses the previous job's object if the two are equal. */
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
