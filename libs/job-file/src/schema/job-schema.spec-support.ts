import { Ajv, type ErrorObject } from 'ajv';
import { parseAllDocuments } from 'yaml';
import { JOB_FILE_SCHEMA } from './job-file-schema.js';

const validate = new Ajv({ allErrors: true, strictTypes: false }).compile(JOB_FILE_SCHEMA);

/** Reads the documents of a job file as an editor does, for which `!!binary` data is a text. */
export function documentsOf(text: string): unknown[] {
  return parseAllDocuments(text, { merge: true, resolveKnownTags: false }).map(
    (document) => document.toJS() as unknown,
  );
}

/** Returns what the JSON Schema of job files finds wrong in one document. */
export function schemaErrors(document: unknown): ErrorObject[] {
  return validate(document) ? [] : (validate.errors ?? []);
}
