import type { Kernel } from '../../kernel/kernel.js';
import type { Feature } from '../feature.js';
import { CHECKER_PROGRAM } from './checker-program.js';
import { JobFileChecker } from './job-file-checker.js';
import { jobFileRpcs } from './job-file-rpcs.js';

/** Reads job files for callers that have no command line, such as the console. */
export function jobFilesFeature({ view }: Kernel) {
  const checker = new JobFileChecker(CHECKER_PROGRAM);
  return { rpcs: jobFileRpcs(checker, view), drain: () => checker.stop() } satisfies Feature;
}
