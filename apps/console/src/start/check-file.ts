import { read } from '../api/requests.js';
import type { DefinitionChange, JobFile } from '../api/types.js';

export interface CheckedFile extends JobFile {
  readonly text: string;
  /** What setting the file's definitions would change in the cluster. */
  readonly changes: readonly DefinitionChange[];
}

/** Has a coordinator read a job file, and compare its definitions with the cluster's. Changes nothing. */
export async function checkFile(text: string): Promise<CheckedFile> {
  const file = await read<JobFile>('/v1/jobs:checkFile', undefined, { text });
  const definitions = file.definitions.map(({ definition }) => definition);
  if (definitions.length === 0) return { ...file, text, changes: [] };
  const { changes } = await read<Pick<CheckedFile, 'changes'>>('/v1/definitions:plan', undefined, { definitions });
  return { ...file, text, changes };
}
