import type { Task } from '../jobs/job.js';
import { SECRET_MASK } from '../secrets/secrets.js';
import type { ChildNote, KeptValues } from './workflow.js';

// An agent alters a result in two ways: it masks secrets, and it truncates the body of a long HTTP response.

/** How the result of an HTTP request ends if its body was truncated. Inside a body, the quotes would be escaped. */
const TRUNCATED_RESPONSE = '"truncated":true}';

export function isMasked(text: string): boolean {
  return text.includes(SECRET_MASK);
}

/** Whether a secret was masked in a child's result. For a note from before feature level 19, only the text can tell. */
export function hasMaskedResult({ resultMasked, result, values }: ChildNote): boolean {
  return resultMasked ?? (isMasked(result) || (values?.some(({ alteration }) => alteration === 'masked') ?? false));
}

export function hasTruncatedBody({ kind }: Task, result: string): boolean {
  return kind === 'http' && result.includes(TRUNCATED_RESPONSE);
}

export function alterationOf(task: Task, result: string): KeptValues['alteration'] {
  if (isMasked(result)) return 'masked';
  return hasTruncatedBody(task, result) ? 'truncated' : undefined;
}
