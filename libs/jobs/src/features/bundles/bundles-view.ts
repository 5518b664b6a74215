import type { JobsState } from '../../model/jobs-state.js';
import { refuseExpiredBundles } from './check-bundles.js';
import type { CommandRefusal } from '../../model/commands/replies.js';
import type { JobSpec } from '../../model/records/jobs/job.js';

/** Read access to the stored bundles. */
export interface BundlesView {
  has(sha256: string): boolean;
  /** Whether the bundle is stored, and was uploaded with this token. The id is empty for a caller without a token. */
  isUploadedBy(sha256: string, tokenId: string): boolean;
  /** Returns the refusal that a retry of a finished job with this spec would get, if a bundle has expired. */
  refusalOfRetry(spec: JobSpec): CommandRefusal | undefined;
  /** Returns the chunks of a bundle's archive in order, each in base64. */
  chunks(sha256: string): readonly string[] | undefined;
  /** Counts the bundles, and the bytes that they and the incomplete uploads take from the budget, without spare ones. */
  usage(): { readonly count: number; readonly usedBytes: number };
}

/** `current` is a function, because a snapshot replaces the state. */
export function bundlesView(current: () => JobsState): BundlesView {
  return {
    has: (sha256) => current().bundles.bundle(sha256) !== undefined,
    isUploadedBy: (sha256, tokenId) => current().bundles.bundle(sha256)?.uploaders.includes(tokenId) === true,
    refusalOfRetry(spec) {
      const reply = refuseExpiredBundles(current(), spec);
      return reply?.type === 'refused' ? reply.refusal : undefined;
    },
    chunks(sha256) {
      const { bundles } = current();
      const bundle = bundles.bundle(sha256);
      return bundle && bundles.chunksOf(bundle.archiveId).map(({ data }) => data);
    },
    usage() {
      const { size, usedBytes, spareBytes } = current().bundles;
      return { count: size, usedBytes: usedBytes - spareBytes };
    },
  };
}
