import { jobSpec } from '../job.js';
import { record } from '../../../record-declarations/records.js';
import { readAll } from '../../../record-declarations/shape.js';
import type { ValueOf } from '../../../record-declarations/shape.js';
import type { JobEntry } from './job-entry.js';

const { task, labels, ...termFields } = jobSpec.fields;
const jobDetails = record({ task, labels });
const jobTerms = record(termFields);

/** The fields of a job spec that usually differ from job to job: the task and the labels. */
type JobDetails = ValueOf<typeof jobDetails>;
/** The fields of a spec other than task and labels: where, when and how often a job runs. */
export type JobTerms = ValueOf<typeof jobTerms>;

/** The tasks and labels of several jobs, stored as one string. */
export interface SpecPack {
  at(place: number): JobDetails;
}

/**
 * To save memory, the specs of several jobs are serialized together into one string. This is the fewest jobs for which
 * that is done, because fewer would save nothing.
 */
const MIN_JOBS = 4;

/**
 * Saves memory by packing the specs of waiting jobs into JSON strings. As objects, a million different specs take 400
 * MB, and slow down every full garbage collection. Packing never changes the state machine's behaviour.
 */
export class SpecPacker {
  private lastTerms: JobTerms | undefined = undefined;
  /**
   * Job specs are stored several at a time in one JSON string. This caches the decoded form of the string that was read
   * last. Caching one string is enough, because jobs are mostly read in order.
   */
  private readonly open: OpenPack = { pack: undefined, details: [] };

  /**
   * Serializes the tasks and labels of the jobs on one checkpoint page into a single JSON string, to save memory. The
   * string is rebuilt on each call, so it holds no data of jobs that have left the page.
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

  /**
   * Returns the spec's fields other than task and labels. If they equal those of the previous call, returns the same
   * object again, which saves memory.
   */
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
