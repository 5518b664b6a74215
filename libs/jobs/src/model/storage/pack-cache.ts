import { unpackJobs } from './job-pack.js';
import type { JobPack, PackedJobs } from './job-pack.js';

const MAX_PACKS = 128;
const MAX_BYTES = 4 * 2 ** 20;

/** The packs that were decoded last. Jobs are mostly read in order, and the planner rereads the first of each class. */
export class PackCache {
  private decoded = new Map<JobPack, PackedJobs>();
  private bytes = 0;

  read(pack: JobPack): PackedJobs {
    let jobs = this.decoded.get(pack);
    if (jobs !== undefined) return jobs;
    if (this.decoded.size >= MAX_PACKS || this.bytes >= MAX_BYTES) {
      // `clear` would be slower: V8 links a cleared table to its successor, which keeps the old entries alive.
      this.decoded = new Map();
      this.bytes = 0;
    }
    jobs = unpackJobs(pack);
    this.decoded.set(pack, jobs);
    this.bytes += pack.length;
    return jobs;
  }
}
