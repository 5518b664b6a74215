import type { JobsState } from '../../model/jobs-state.js';
import type { StoredReply } from '../../model/commands/replies.js';
import type { CommandCaller } from '../../model/records/cluster/tokens.js';
import type { BundleRef, JobSpec } from '../../model/records/jobs/job.js';
import { bundlesOf } from '../../model/records/values/bundles-of-spec.js';

interface Sender {
  readonly caller?: CommandCaller | undefined;
}

/** How many of a bundle's paths a refusal names, and how many characters of each. Replies are kept in the state. */
const MAX_NAMED_PATHS = 3;
const MAX_PATH_CHARACTERS = 100;

/**
 * Refuses a spec with a bundle that the caller has not uploaded. The refusal doesn't reveal whether the cluster has the
 * bundle. The bundles of `former`, the definition that `spec` replaces, need no upload while they are stored.
 */
export function refuseForeignBundles(
  { bundles }: JobsState,
  spec: JobSpec,
  { caller }: Sender,
  former?: JobSpec,
): StoredReply | undefined {
  const named = bundlesOf(spec);
  if (named.length === 0) return undefined;
  const kept = new Set(former && bundlesOf(former).map(({ sha256 }) => sha256));
  for (const bundle of named) {
    const stored = bundles.bundle(bundle.sha256);
    if (kept.has(bundle.sha256)) {
      if (stored === undefined) return refusal('bundleExpired', bundle);
    } else if (!stored?.uploaders.includes(caller?.tokenId ?? '')) {
      return refusal('bundleNotUploaded', bundle);
    }
  }
  return undefined;
}

/** Refuses to run a finished job again if one of its bundles is no longer stored. */
export function refuseExpiredBundles({ bundles }: JobsState, spec: JobSpec): StoredReply | undefined {
  const expired = bundlesOf(spec).find(({ sha256 }) => bundles.bundle(sha256) === undefined);
  return expired && refusal('bundleExpired', expired);
}

/** Checks the bundles of a submission's jobs. A copy of an earlier job keeps that job's bundles. */
export function refuseSubmittedBundles(
  state: JobsState,
  { specs, isCopy }: { readonly specs: readonly JobSpec[]; readonly isCopy?: true },
  envelope: Sender,
): StoredReply | undefined {
  for (const spec of specs) {
    const refused = isCopy ? refuseExpiredBundles(state, spec) : refuseForeignBundles(state, spec, envelope);
    if (refused !== undefined) return refused;
  }
  return undefined;
}

function refusal(code: 'bundleExpired' | 'bundleNotUploaded', { sha256, paths }: BundleRef): StoredReply {
  const named = paths.slice(0, MAX_NAMED_PATHS).map((path) => path.slice(0, MAX_PATH_CHARACTERS));
  return { type: 'refused', refusal: { code, sha256, paths: named } };
}
