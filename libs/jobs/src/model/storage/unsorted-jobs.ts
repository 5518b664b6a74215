import { Column } from '../../collections/column.js';
import { visitByRank } from '../../collections/visit-by-rank.js';
import type { JobHandle } from './job-handles.js';
import type { JobList } from './job-list.js';

/**
 * Collects restored jobs for a list that sorts by rank. Inserting millions of jobs in random order would spend most of
 * its time waiting for memory, while in the order of their ranks they are simply appended.
 */
export class UnsortedJobs {
  private handles = new Column(Int32Array);
  private count = 0;

  constructor(
    private readonly list: Pick<JobList, 'insert'>,
    private readonly ranks: Column,
  ) {}

  add(handle: JobHandle): void {
    this.handles.set(this.count, handle);
    this.count += 1;
  }

  /** Moves all collected jobs into the list, pausing after each slice of the work. */
  *insertAll(): Generator<void> {
    const handles = this.handles.toInt32Array(this.count);
    this.handles = new Column(Int32Array);
    this.count = 0;
    yield* visitByRank(handles, this.ranks, (handle) => void this.list.insert(handle));
  }
}
