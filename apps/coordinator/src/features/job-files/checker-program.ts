import { join } from 'node:path';

/** The build puts the program that checks job files beside the coordinator's own bundle. */
export const CHECKER_PROGRAM = join(__dirname, 'job-file-checker.cjs');
