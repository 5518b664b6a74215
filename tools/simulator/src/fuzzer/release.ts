import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import type * as Contracts from '@synod/contracts';
import type * as Jobs from '@synod/jobs';

/** What the fuzzer uses of an earlier commit's `libs/jobs` and `libs/contracts`. */
export interface Release extends Pick<
  typeof Jobs,
  'createJobsStateMachine' | 'restoreJobsStateMachine' | 'MAX_FEATURE_LEVEL'
> {
  readonly contracts: Pick<typeof Contracts, 'decodeCommand' | 'encodeStateRecord' | 'decodeStateRecord'>;
}

/** The commit is not in this clone, which may be shallow. */
export class MissingCommit extends Error {}

const BUILD_TOOL = 'tools/fetch/earlier.mjs';
const MISSING_COMMIT_STATUS = 3;

const releases = new Map<string, Release>();

/** Loads the state machine of a commit, and builds it first unless it is in the cache of tools. Throws `MissingCommit`. */
export function loadRelease(commit: string): Release {
  const release = releases.get(commit) ?? (createRequire(__filename)(join(build(commit), 'jobs.cjs')) as Release);
  releases.set(commit, release);
  return release;
}

function build(commit: string): string {
  const { status, stdout, stderr } = spawnSync(process.execPath, [findBuildTool(), commit], { encoding: 'utf8' });
  if (status === MISSING_COMMIT_STATUS) throw new MissingCommit(stderr.trim());
  if (status !== 0) throw new Error(`commit ${commit} can't be built: ${stderr}`);
  return stdout.trim();
}

/** This file and the fuzzer's bundle lie at different depths of the repository. */
function findBuildTool(): string {
  for (let folder = __dirname; folder !== dirname(folder); folder = dirname(folder)) {
    if (existsSync(join(folder, BUILD_TOOL))) return join(folder, BUILD_TOOL);
  }
  throw new Error('a comparison with a release must run in a clone of the repository');
}
