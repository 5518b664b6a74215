import { join } from 'node:path';
import type { Feature } from '../feature.js';
import { JobFileChecker } from './job-file-checker.js';
import { jobFileRpcs } from './job-file-rpcs.js';

/** Reads job files for callers that have no command line, such as the console. */
export function jobFilesFeature() {
  const checker = new JobFileChecker(join(__dirname, 'job-file-checker.cjs'));
  return { rpcs: jobFileRpcs(checker), drain: () => checker.stop() } satisfies Feature;
}
