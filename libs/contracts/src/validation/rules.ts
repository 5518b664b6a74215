import {
  ADDRESS_MAX_CHARACTERS,
  DESCRIPTION_MAX_CHARACTERS,
  ERROR_TYPE_MAX_CHARACTERS,
  HANDLER_NAME_MAX_CHARACTERS,
  IDEMPOTENCY_KEY_MAX_CHARACTERS,
  JOB_ID_MAX_CHARACTERS,
  LABEL_NAME_MAX_CHARACTERS,
  LABEL_VALUE_MAX_CHARACTERS,
  LABELS_MAX,
  LIMIT_KEY_MAX_CHARACTERS,
  MESSAGE_MAX_CHARACTERS,
  NODE_ID_MAX_CHARACTERS,
  PLACEMENT_KEY_MAX_CHARACTERS,
  QUEUE_NAME_MAX_CHARACTERS,
  SOURCE_FILE_MAX_CHARACTERS,
  SUBMITTER_MAX_CHARACTERS,
  UNIQUE_KEY_MAX_CHARACTERS,
  USER_MAX_CHARACTERS,
  VERSION_MAX_CHARACTERS,
} from '@synod/wire';
import type { Rule } from './reader.js';
import type { TextRule, Violations } from './violations.js';

const NAME = /^[A-Za-z0-9][A-Za-z0-9._-]*$/;
const NAME_FORM = 'ASCII: a letter or digit, then letters, digits, ".", "_" or "-"';
export const QUALIFIED_NAME = /^[A-Za-z0-9][A-Za-z0-9._:/-]*$/;
export const QUALIFIED_NAME_FORM = 'ASCII: a letter or digit, then letters, digits, ".", "_", "-", ":" or "/"';
/** Follows the form of a name, if the thing that it names can have a description. */
export const USE_DESCRIPTION = '(put any other text in its description)';
// eslint-disable-next-line no-control-regex -- control characters are what it is about
const PRINTABLE = /^[^\u0000-\u001f\u007f]*$/;
const PRINTABLE_FORM = 'without control characters';

const printable = (maxCharacters: number): TextRule => ({ maxCharacters, pattern: PRINTABLE, form: PRINTABLE_FORM });
const qualifiedName = (maxCharacters: number): TextRule => ({
  maxCharacters,
  pattern: QUALIFIED_NAME,
  form: QUALIFIED_NAME_FORM,
  required: true,
});

export const QUEUE_RULE: TextRule = { maxCharacters: QUEUE_NAME_MAX_CHARACTERS, pattern: NAME, form: NAME_FORM };
export const POD_TEMPLATE_RULE: TextRule = QUEUE_RULE;
export const HANDLER_RULE: TextRule = { ...qualifiedName(HANDLER_NAME_MAX_CHARACTERS), quotesText: true };
export const NODE_ID_RULE: TextRule = qualifiedName(NODE_ID_MAX_CHARACTERS);
export const SCHEDULE_ID_RULE: TextRule = qualifiedName(NODE_ID_MAX_CHARACTERS);
export const JOB_ID_RULE: TextRule = {
  maxCharacters: JOB_ID_MAX_CHARACTERS,
  pattern: QUALIFIED_NAME,
  form: 'a job id as SubmitJob returned it',
  required: true,
};
export const IDEMPOTENCY_KEY_RULE: TextRule = printable(IDEMPOTENCY_KEY_MAX_CHARACTERS);
export const LIMIT_KEY_RULE: TextRule = printable(LIMIT_KEY_MAX_CHARACTERS);
/** A path into a result, a parameter or an item. Its syntax is checked where its meaning is known. */
export const PATH_RULE: TextRule = { maxCharacters: 256 };
export const UNIQUE_KEY_RULE: TextRule = printable(UNIQUE_KEY_MAX_CHARACTERS);
export const SUBMITTER_RULE: TextRule = printable(SUBMITTER_MAX_CHARACTERS);
export const SOURCE_FILE_RULE: TextRule = printable(SOURCE_FILE_MAX_CHARACTERS);
export const ERROR_TYPE_RULE: TextRule = printable(ERROR_TYPE_MAX_CHARACTERS);
export const PLACEMENT_KEY_RULE: TextRule = printable(PLACEMENT_KEY_MAX_CHARACTERS);
export const VERSION_RULE: TextRule = printable(VERSION_MAX_CHARACTERS);
export const HOST_RULE: TextRule = printable(ADDRESS_MAX_CHARACTERS);
export const ADDRESS_RULE: TextRule = {
  maxCharacters: ADDRESS_MAX_CHARACTERS,
  pattern: /^\S+:\d{1,5}$/,
  form: 'host:port',
};
export const REASON_RULE: TextRule = { maxCharacters: MESSAGE_MAX_CHARACTERS };
export const DESCRIPTION_RULE: TextRule = {
  maxCharacters: DESCRIPTION_MAX_CHARACTERS,
  // eslint-disable-next-line no-control-regex -- the pattern excludes control characters
  pattern: /^[^\u0000-\u0008\u000b\u000c\u000e-\u001f\u007f-\u009f]*$/,
  form: 'without control characters other than tabs and line breaks',
};
/** A cursor in the output of a workflow or an array. It grows with the gaps between the children that were read. */
export const OUTPUT_CURSOR_RULE: TextRule = { maxCharacters: 256 * 1024 };
export const USER_RULE: TextRule = {
  maxCharacters: USER_MAX_CHARACTERS,
  pattern: /^[^\s:/]+$/,
  form: 'the name or number of a user',
};

export const LABEL_NAME_RULE: TextRule = qualifiedName(LABEL_NAME_MAX_CHARACTERS);
export const LABEL_VALUE_RULE: TextRule = printable(LABEL_VALUE_MAX_CHARACTERS);

/** Validates a map of labels: a job's, a worker's, or those that a job requires of its worker. */
export function readLabels(
  violations: Violations,
  prefix: string,
  field: string,
  value: unknown,
): Readonly<Record<string, string>> {
  return violations.map(prefix, field, value, LABELS_MAX, labelProblem);
}

export const labels: Rule<Readonly<Record<string, string>>> = (value, violations, prefix, field) =>
  readLabels(violations, prefix, field, value);

function labelProblem(name: string, value: string): string | undefined {
  if (name.length > LABEL_NAME_MAX_CHARACTERS) return `has a name longer than ${LABEL_NAME_MAX_CHARACTERS} characters`;
  if (!QUALIFIED_NAME.test(name)) return `has a bad name: it must be ${QUALIFIED_NAME_FORM}`;
  if (value.length > LABEL_VALUE_MAX_CHARACTERS) return `is longer than ${LABEL_VALUE_MAX_CHARACTERS} characters`;
  return PRINTABLE.test(value) ? undefined : `must be ${PRINTABLE_FORM}`;
}
