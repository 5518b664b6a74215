import { option } from '@synod/config';

const MIB = 1024 * 1024;
const DAY_MS = 24 * 3_600_000;

/** How much a coordinator lets the cluster store of the files that travel with jobs, and for how long. */
export interface BundleSettings {
  readonly bundleBudget: number;
  readonly bundleRetention: number;
}

export const DEFAULT_BUNDLE_SETTINGS: BundleSettings = { bundleBudget: 256 * MIB, bundleRetention: 7 * DAY_MS };

export const BUNDLE_OPTIONS = {
  bundleBudget: option.size({
    summary:
      'Total compressed size of the files that travel with jobs, which every coordinator keeps in memory; 0 refuses new files. Set it on every coordinator',
    minBytes: 0,
    maxBytes: 1024 * MIB,
    default: DEFAULT_BUNDLE_SETTINGS.bundleBudget,
    group: 'Files',
  }),
  bundleRetention: option.durationMs({
    summary:
      'How long the files of jobs are kept after their upload and their last use; applies to later uploads. Set it on every coordinator',
    minMs: 1_000,
    maxMs: 366 * DAY_MS,
    default: DEFAULT_BUNDLE_SETTINGS.bundleRetention,
    group: 'Files',
  }),
};
