import type { Step } from '../../model/records/job.js';
import { SECRET_MASK } from '../../model/records/secrets.js';
import { hasItems } from '../../model/storage/children-entry.js';
import { valueAt } from '../../model/records/result-values.js';

// An agent alters a result in two ways: it masks secrets, and it truncates the body of a long HTTP response.

/** How the result of an HTTP request ends if its body was truncated. Inside a body, the quotes would be escaped. */
const TRUNCATED_RESPONSE = '"truncated":true}';
const BODY_FIELDS: readonly string[] = ['body', 'bodyBase64'];

export function isMasked(text: string): boolean {
  return text.includes(SECRET_MASK);
}

/** Whether `path` leads to a truncated HTTP body in the result of `step`, or into one, or to a value that holds one. */
export function readsTruncatedBody(step: Step, resultJson: string, path: readonly string[]): boolean {
  if (!hasTruncatedBody(step, resultJson)) return false;
  // The result of a step that runs several times is a list of responses, so its paths begin with an index.
  const responseDepth = hasItems(step) ? 1 : 0;
  const field = path[responseDepth];
  if (field !== undefined && !BODY_FIELDS.includes(field)) return false;
  return hasTruncatedBody(step, valueAt(resultJson, path.slice(0, responseDepth)) ?? '');
}

/** Says how the result that later steps receive differs from what `step` produced. Undefined if it is unaltered. */
export function resultWarning(step: Step, result: string): string | undefined {
  if (isMasked(result)) return `a secret was masked in its result, so later steps receive ${SECRET_MASK} in its place`;
  if (hasTruncatedBody(step, result)) return 'its response was truncated, so later steps receive only part of the body';
  return undefined;
}

function hasTruncatedBody({ job }: Step, result: string): boolean {
  return job.task.kind === 'http' && result.includes(TRUNCATED_RESPONSE);
}
