// Writes job files from the JSON of the HTTP API. Nothing that this module imports may need Node.
export { jobFile, limitFile, queueFile, scheduleFile } from './write/single-files.js';
