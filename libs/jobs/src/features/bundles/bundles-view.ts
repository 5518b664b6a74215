import type { JobsState } from '../../state-machine/jobs-state.js';
import { refuseExpiredBundles } from './check-bundles.js';
import type { BundlesView } from './records.js';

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
      const { size, usedBytes } = current().bundles;
      return { count: size, usedBytes };
    },
  };
}
