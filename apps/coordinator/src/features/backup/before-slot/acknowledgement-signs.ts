import { VERSION } from '@synod/base';
import type { Slot } from '@synod/consensus';
import type { JobsView } from '@synod/jobs';
import type { Survivor } from '../survivors.js';

// A coordinator answers a command only after it has applied the command's entry, and it applies entries in order. So if
// an entry throws on every coordinator, nothing from that entry on was acknowledged. No directory can prove that. A
// recovery infers it if the entry throws in this program, and there is no sign that any coordinator got past the entry.

export interface Evidence {
  readonly beforeSlot: Slot;
  /** The members whose data directories were given. */
  readonly members: readonly Survivor[];
  /** True if this member's history has jobs that finished in omitted entries. */
  readonly isInHistory: boolean;
  /** True if an omitted entry assigns, or reports on, a job that another omitted entry created. */
  readonly assignsNewJobs: boolean;
}

/** Returns the proof that a coordinator has applied the first omitted entry, or undefined if there is none. */
export function proofOfApplying({ beforeSlot, members, isInHistory, assignsNewJobs }: Evidence): string | undefined {
  const ahead = members.find(({ found }) => found.imageSlot >= beforeSlot);
  if (ahead !== undefined)
    return `${ahead.log.identity.nodeId} has applied the log through slot ${ahead.found.imageSlot}`;
  if (isInHistory) return 'the history has jobs that finished in them';
  return assignsNewJobs ? 'a leader has assigned jobs that they created' : undefined;
}

/** Names a coordinator that ran another version, and so may have applied an entry on which this version throws. */
export function otherVersion(view: Pick<JobsView, 'nodes'>): string | undefined {
  const other = view.nodes().find(({ kind, version }) => kind === 'coordinator' && version !== VERSION);
  return other && `${other.nodeId} ran version ${other.version}, and this is version ${VERSION}`;
}
