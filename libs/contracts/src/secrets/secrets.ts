import { SECRET_MASK, SECRET_MASK_BASE64, secretNameOf, secretNamesIn } from '@synod/jobs';
import type { Base64 } from '@synod/jobs';
import { ENV_MAX, HTTP_HEADERS_MAX, SECRET_NAME_MAX_CHARACTERS, SECRETS_MAX } from '@synod/wire';
import type { FieldViolation } from '@synod/wire';
import { STORED_PLACEHOLDER_BASE64 } from '../jobs/shown-values.js';
import type { Rule } from '../validation/reader.js';
import { shown } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

// Validates the secret-related fields of tasks. Violations never quote a value, since it could be a misplaced secret.

type Texts = Readonly<Record<string, string>>;

/** Matches a single path segment that is not a hidden file. */
const FILE_NAME = /^\w[\w.-]{0,254}$/;
const NO_FILE_NAME =
  'must be cluster:NAME, or name a file in the --secrets directory of agents: letters, digits, "_", "." or "-"';
export const SECRET_NAME = /^\w[\w.-]*$/;
const NO_SECRET_NAME = 'must have the name of a secret after "cluster:": letters, digits, "_", "." or "-"';
export const IS_MASK = `is ${SECRET_MASK}, which was shown in place of a secret: give the value itself`;
const IS_STORED = 'is the placeholder that a list showed in place of a stored payload: give the payload itself';

/** Whether a violation is about a value that is the placeholder of a secret. */
export function isMaskViolation({ description }: FieldViolation): boolean {
  return description === IS_MASK;
}

/**
 * Builds a validation rule for a map from environment variable or header names to references to secrets. The rule
 * returns undefined for an empty map.
 */
export const secretReferences =
  (nameProblem: (name: string) => string | undefined): Rule<Texts | undefined> =>
  (value, violations, prefix, field) => {
    const problem = (name: string, reference: string) => nameProblem(name) ?? referenceProblem(reference);
    const references = violations.map(prefix, field, value, SECRETS_MAX, problem);
    return Object.keys(references).length === 0 ? undefined : references;
  };

function referenceProblem(reference: string): string | undefined {
  const name = secretNameOf(reference);
  if (name === undefined) return FILE_NAME.test(reference) ? undefined : NO_FILE_NAME;
  return SECRET_NAME.test(name) && name.length <= SECRET_NAME_MAX_CHARACTERS ? undefined : NO_SECRET_NAME;
}

/**
 * Builds a validation rule for the list of environment variables or headers that a task marks as secret. The rule
 * returns the names sorted and without duplicates, or undefined for an empty list.
 */
export const secretNames =
  (nameProblem: (name: string) => string | undefined): Rule<readonly string[] | undefined> =>
  (value, violations, prefix, field) => {
    const given = violations.list(prefix, field, value, SECRETS_MAX);
    if (given.length === 0) return undefined;
    const names = given.filter((name, at): name is string => {
      const problem = typeof name === 'string' ? nameProblem(name) : 'must be text';
      if (problem !== undefined) violations.add(prefix, `${field}[${at}]`, problem);
      return problem === undefined;
    });
    return [...new Set(names)].sort();
  };

/** A task's environment variables or HTTP headers, with the names marked secret and the references to secrets. */
interface NamedValues {
  readonly field: 'env' | 'headers';
  readonly values: Texts;
  readonly marked: readonly string[] | undefined;
  readonly references: Texts | undefined;
}

/**
 * Checks that a task's environment variables or headers are consistent with its lists of secret names and references.
 * Also rejects any value that equals the placeholder that API responses show instead of a secret. Such a value was
 * copied from a response, so the real secret is missing. Values that aren't marked as secret are checked too, because
 * older clients drop the mark when they copy a job.
 */
export function checkNamedValues(
  { field, values, marked, references }: NamedValues,
  prefix: string,
  violations: Violations,
): void {
  for (const name in values) {
    if (values[name] === SECRET_MASK) violations.add(prefix, `${field}[${shown(name)}]`, IS_MASK);
  }
  if (marked?.some((name) => !Object.hasOwn(values, name))) {
    violations.add(prefix, `secret_${field}`, `has a name that is not in ${field}: write it as it stands there`);
  }
  if (references === undefined) return;
  const folded = (name: string): string => (field === 'headers' ? name.toLowerCase() : name);
  const taken = new Set(Object.keys(values).map(folded));
  for (const name of Object.keys(references)) {
    if (taken.has(folded(name))) violations.add(prefix, `secrets[${shown(name)}]`, `is in ${field} too: keep one`);
    taken.add(folded(name));
  }
  // A worker gets each named secret as a marked variable or header, and refuses a task with too many of those.
  const namedCount = secretNamesIn(references).length;
  const maxValues = field === 'env' ? ENV_MAX : HTTP_HEADERS_MAX;
  if (namedCount > 0 && namedCount + (marked?.length ?? 0) > SECRETS_MAX) {
    violations.add(prefix, 'secrets', `and secret_${field} have more than ${SECRETS_MAX} entries together`);
  } else if (namedCount > 0 && namedCount + Object.keys(values).length > maxValues) {
    violations.add(prefix, 'secrets', `and ${field} have more than ${maxValues} entries together`);
  }
}

/**
 * Wraps the validation rule for a task's stdin, body or payload. The new rule also rejects the placeholders that are
 * shown in place of a secret or a stored payload.
 */
export const unmasked =
  (rule: Rule<Base64>): Rule<Base64> =>
  (value, violations, prefix, field) => {
    const content = rule(value, violations, prefix, field);
    if (content === SECRET_MASK_BASE64) violations.add(prefix, field, IS_MASK);
    if (content === STORED_PLACEHOLDER_BASE64) violations.add(prefix, field, IS_STORED);
    return content;
  };
