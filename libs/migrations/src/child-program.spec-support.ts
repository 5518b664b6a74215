// The program that tests kill and trace. It migrates the data directory that its argument names.
import { migrateDirectory } from './migrate-directory.js';
import { toBlocks } from './to-blocks.spec-support.js';

void migrateDirectory(process.argv[2] ?? '', { toBlocks });
