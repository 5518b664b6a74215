import { join } from 'node:path';

/** The build puts the program that reads backups back beside the coordinator's own bundle. */
export const VERIFIER_PROGRAM = join(__dirname, 'backup-verifier.cjs');
