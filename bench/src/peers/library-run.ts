import { inChunks } from '../in-chunks.js';
import { Program } from '../programs.js';
import type { JobSource, Place } from './job-library.js';
import { LIBRARIES } from './libraries.js';
import type { LibraryName } from './libraries.js';

const MAX_BATCHES_IN_FLIGHT = 64;

/** A benchmark run of another job library. This process submits the jobs, and a child process runs them. */
export class LibraryRun {
  private added = 0;
  private ended = 0;
  private wake: () => void = () => undefined;

  private constructor(
    private readonly source: JobSource,
    private readonly worker: Program,
  ) {
    worker.onLine((line) => {
      this.ended = Number(line);
      this.wake();
    });
  }

  static async start(library: LibraryName, place: Place): Promise<LibraryRun> {
    // Set up the submitting side before starting the worker process, because the submitting side may have to create the
    // library's database tables.
    const source = await LIBRARIES[library].submit(place);
    return new LibraryRun(source, await Program.start('peer-worker', [library, place.address, place.packages]));
  }

  /**
   * Submits `jobs` jobs in batches of `batch`, and waits for them. Returns the seconds from the first submission to the
   * last completion.
   */
  async runJobs(jobs: number, batch: number): Promise<number> {
    const before = performance.now();
    this.added += jobs;
    await inChunks(jobs, { size: batch, atOnce: MAX_BATCHES_IN_FLIGHT }, (count) => this.source.add(count));
    while (this.ended < this.added) await new Promise<void>((resolve) => (this.wake = resolve));
    await this.source.settled?.();
    return (performance.now() - before) / 1_000;
  }

  async stop(): Promise<void> {
    await this.worker.stop();
    await this.source.close();
  }
}
