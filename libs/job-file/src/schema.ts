// The schema is built when this module is loaded, so it has its own entry point.
export { JOB_FILE_SCHEMA } from './schema/job-file-schema.js';
