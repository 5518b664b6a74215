import { ContractError } from '@synod/contracts';
import type { StreamName } from '@synod/contracts';
import type { JobRecord } from '@synod/jobs';

/** Throws `invalidRequest` if a request for the output of a workflow or an array names a byte offset. */
export function refusePositions({ jobId }: JobRecord, positions: Readonly<Record<StreamName, number>>): void {
  for (const [stream, position] of Object.entries(positions)) {
    if (position === 0 || position === Infinity) continue;
    throw invalidField(
      `${stream}_position`,
      `refers to a single job, and ${jobId} has child jobs: give a cursor, or name a child job as ${jobId}.NAME`,
    );
  }
}

export function invalidCursor(): Error {
  return invalidField('cursor', 'is not a cursor that an earlier response of this kind returned');
}

export function invalidField(field: string, description: string): Error {
  return new ContractError(
    { code: 'invalidRequest', violations: [{ field, description }] },
    `${field}: ${description}.`,
  );
}
