import type { JobId, JobRecord, JobsView } from '@synod/jobs';
import { findOwnJob } from '../../kernel/history/find-own-job.js';
import type { History } from '../../kernel/history/history.js';

export interface OwnAncestorsModules {
  readonly view: Pick<JobsView, 'job'>;
  readonly ownHistory: Pick<History, 'find' | 'timeSlices'>;
}

export type Ancestor = Pick<JobRecord, 'jobId' | 'state'>;

const MAX_REMEMBERED_PARENTS = 10_000;

/**
 * Finds the ancestors of child jobs for one request, as far as this coordinator has them itself. Each parent is read
 * once, because the time to read it grows with the number of its children.
 */
export class OwnAncestors {
  private readonly byParentId = new Map<JobId, Promise<readonly Ancestor[]>>();

  constructor(private readonly modules: OwnAncestorsModules) {}

  /** Returns a child job's parent, and then that job's parent. */
  async of({ part }: JobRecord): Promise<readonly Ancestor[]> {
    if (part === undefined) return [];
    const ancestors = this.byParentId.get(part.parent) ?? this.read(part.parent);
    if (this.byParentId.size === MAX_REMEMBERED_PARENTS) this.byParentId.clear();
    this.byParentId.set(part.parent, ancestors);
    return ancestors;
  }

  private async read(parentId: JobId): Promise<readonly Ancestor[]> {
    const parent = await findOwnJob(this.modules.view, this.modules.ownHistory, parentId);
    return parent === undefined ? [] : [{ jobId: parent.jobId, state: parent.state }, ...(await this.of(parent))];
  }
}
