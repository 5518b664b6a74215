export { OldArchive, openOldArchive } from './archive/old-archive.js';
export { OLD_HISTORY_FILE } from './history/history-migration.js';
export { hasStoredLog } from './log/log-migration.js';
export { migrateDirectory } from './migrate-directory.js';
export { MigrationError } from './migration-error.js';
