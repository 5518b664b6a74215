import type { ReadyClass, ReadyJob } from '@synod/jobs';
import type { JobOrder } from './job-order.js';

/** Yields the jobs of one order, and then those of another. */
export class OrderChain implements JobOrder {
  constructor(
    private readonly first: JobOrder,
    private readonly second: JobOrder,
  ) {}

  get readyClass(): ReadyClass | undefined {
    return this.current.readyClass;
  }

  get job(): ReadyJob | undefined {
    return this.current.job;
  }

  advance(): void {
    this.current.advance();
  }

  dropClass(): void {
    this.current.dropClass();
  }

  private get current(): JobOrder {
    return this.first.job === undefined ? this.second : this.first;
  }
}
