import type { SubmitJobs } from '@synod/jobs';
import { SOURCE_FILE_RULE, SUBMITTER_RULE } from '../validation/rules.js';
import type { Violations } from '../validation/violations.js';

/** The request fields that say who submitted a job and from which file. Optional, because old clients omit them. */
export interface GivenSource {
  readonly submitter?: string;
  readonly file?: string;
}

/** Reads the submitter and the job file's name, as reported by the client. */
export function readSource(request: GivenSource, violations: Violations): Pick<SubmitJobs, 'source'> {
  const submitter = violations.text('', 'submitter', request.submitter, SUBMITTER_RULE);
  const file = violations.text('', 'file', request.file, SOURCE_FILE_RULE);
  return submitter === '' && file === '' ? {} : { source: { submitter, file } };
}
