import type { WireJob } from '@synod/wire';

/** Carries a job's end from the stream on which `run` submitted the job to the wait that follows. */
export interface StreamedEnd {
  /** Set by the submission if the stream will report the end. `job` resolves with null if the job must be fetched. */
  expected?: { readonly jobId: string; readonly job: Promise<WireJob | null> };
}

/** `run` calls `submit` and `wait`, which a subclass may override. So it hands them the end in this hidden option. */
export const STREAMED_END = Symbol('streamedEnd');

export interface WithStreamedEnd {
  readonly [STREAMED_END]?: StreamedEnd;
}
