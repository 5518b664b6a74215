import { JOB_FILE_SCHEMA } from '@synod/job-file/schema';

/** Returns the JSON Schema of job files as `synod schema` prints it. */
export function schemaText(): string {
  return `${JSON.stringify(JOB_FILE_SCHEMA, null, 2)}\n`;
}
