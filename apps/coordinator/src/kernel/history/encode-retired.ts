import type { JobId, JobRecord } from '@synod/jobs';
import type { HistoryBlock } from '@synod/storage';
import { toBlocks } from './history-blocks.js';

export interface EncodedJobs {
  readonly blocks: readonly HistoryBlock[];
  /** The jobs that could not be encoded, each with its error. */
  readonly failures: readonly { readonly jobId: JobId; readonly error: unknown }[];
}

/** Encodes the jobs that the entry at `slot` has retired. A job that can't be encoded doesn't take the others with it. */
export function encodeRetired(slot: number, records: readonly JobRecord[]): EncodedJobs {
  const blocks: HistoryBlock[] = [];
  const failures: { jobId: JobId; error: unknown }[] = [];
  const encode = (batch: readonly JobRecord[]): void => {
    try {
      for (const block of toBlocks(slot, batch, blocks.length)) blocks.push(block);
    } catch (error) {
      if (batch.length === 1) {
        failures.push({ jobId: (batch[0] as JobRecord).jobId, error });
        return;
      }
      const half = Math.ceil(batch.length / 2);
      encode(batch.slice(0, half));
      encode(batch.slice(half));
    }
  };
  encode(records);
  return { blocks, failures };
}
