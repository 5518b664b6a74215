import { jobSpecToWire } from '@synod/contracts';
import type { JobRecord, JobSpec } from '@synod/jobs';
import { clientTooOld, droppedFields, fieldsUnknownTo } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { FROZEN_FIELDS } from '@synod/wire';

/** No client up to version 0.6 says in a retry which fields it knows, so every caller may remove these fields. */
const UNPROTECTED_FIELDS: ReadonlySet<string> = new Set(
  FROZEN_FIELDS.slice(0, FROZEN_FIELDS.findIndex(({ series }) => series === '0.6') + 1).flatMap(({ added }) => added),
);

/** Throws `CLIENT_TOO_OLD` if a retry's corrected spec would remove fields from the job that the caller doesn't know. */
export function refuseDroppedFields({ jobId, spec }: JobRecord, corrected: JobSpec, call: CallContext): void {
  const unknown = fieldsUnknownTo(call, 'JobSpec').filter((name) => !UNPROTECTED_FIELDS.has(name));
  if (unknown.length === 0) return;
  const dropped = droppedFields(unknown, 'JobSpec', {
    stored: jobSpecToWire(spec),
    replacement: jobSpecToWire(corrected),
  });
  if (dropped.length > 0) throw clientTooOld(`Job ${jobId}`, dropped);
}
