import { unreachable } from '@synod/base';
import type { CommandRefusal } from '@synod/jobs';
import type { StatusDescription } from '@synod/wire';
import { mebibytes, status } from './status.js';

type BundleRefusal = Extract<CommandRefusal, { readonly code: `bundle${string}` }>;

/** Maps a refusal that concerns the files of a job to the status that the caller receives. */
export function describeBundleRefusal(refusal: BundleRefusal): StatusDescription {
  switch (refusal.code) {
    case 'bundleNotUploaded':
      return status(
        'BUNDLE_NOT_UPLOADED',
        `You have not uploaded ${filesOf(refusal)}, or they have expired: upload them with the token that you use now, then try again.`,
        { metadata: { sha256: refusal.sha256 } },
      );
    case 'bundleExpired':
      return status(
        'BUNDLE_EXPIRED',
        `The job can't run again, because ${filesOf(refusal)} have expired or were displaced by newer uploads: submit the job again with its files.`,
        { metadata: { sha256: refusal.sha256 } },
      );
    case 'bundleUploadLost':
      return status('BUNDLE_UPLOAD_LOST', 'The upload was interrupted for too long: repeat it.');
    case 'bundleBudgetExceeded': {
      const { sizeBytes, usedBytes, budgetBytes } = refusal;
      return status(
        'BUNDLE_BUDGET_EXCEEDED',
        `The cluster has no room for these files: they take ${mebibytes(sizeBytes)} compressed, and ${mebibytes(usedBytes)} of its budget of ${mebibytes(budgetBytes)} are in use. ` +
          'Send less, use "fetch" for large files, wait until unused files expire, or raise --bundle-budget on the coordinators.',
        { metadata: { sizeBytes: String(sizeBytes), usedBytes: String(usedBytes), budgetBytes: String(budgetBytes) } },
      );
    }
    default:
      return unreachable(refusal);
  }
}

function filesOf({ sha256, paths }: { readonly sha256: string; readonly paths: readonly string[] }): string {
  return `the files of bundle ${sha256.slice(0, 12)}${paths.length === 0 ? '' : ` (${paths.join(', ')})`}`;
}
