import { synodBuilds } from '../peers/synod-builds.js';
import type { SynodBuild } from '../peers/synod-builds.js';

export interface SetupOptions {
  readonly beside: string | undefined;
  /** The size of the cluster. Default: both 1 and 3. */
  readonly coordinators: number | undefined;
}

/** A build of Synod on a cluster of one size. */
export interface Setup extends SynodBuild {
  readonly coordinators: number;
}

/** Returns the numbers of coordinators to measure. Other systems get as many copies. */
export function sizesOf({ coordinators }: Pick<SetupOptions, 'coordinators'>): number[] {
  return coordinators === undefined ? [1, 3] : [coordinators];
}

export function setupsOf(options: SetupOptions): Setup[] {
  const builds = synodBuilds(options.beside);
  return sizesOf(options).flatMap((coordinators) =>
    builds.map((build) => ({
      ...build,
      name: `${build.name}, ${coordinators} ${coordinators === 1 ? 'coordinator' : 'coordinators'}`,
      coordinators,
    })),
  );
}
