import { ERROR_TYPE_MAX_CHARACTERS, MESSAGE_MAX_CHARACTERS } from '@synod/wire';
import type { WireJournalError } from '@synod/wire';
import { isObject, type Fields } from '../../values/plain.js';
import { unlessThrown, validStart } from '../../values/text-of.js';
import { isUnrecoverable, UnrecoverableError } from '../retries.js';
import { describeThrown } from '../thrown.js';

/** The fields by which programs tell errors apart. Other fields are not stored, because they may hold credentials. */
const STORED_FIELDS = ['code', 'status', 'statusCode'];
const FIELD_MAX_CHARACTERS = 200;
const MAX_CAUSES = 4;

const BUILT_IN_CLASSES = [EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError];

/** The step that each replayed error comes from. */
const replayedSteps = new WeakMap<object, string>();

/** Converts what a step has thrown to the form in which a journal stores it. */
export function storedError(thrown: unknown): WireJournalError {
  const { name = 'Error', message } = describeThrown(thrown);
  const details: Record<string, unknown> = {};
  for (const field of STORED_FIELDS) {
    const value = unlessThrown(() => (thrown as Fields)[field]);
    if (typeof value === 'string') details[field] = validStart(value, FIELD_MAX_CHARACTERS);
    else if (Number.isFinite(value)) details[field] = value;
  }
  if (isUnrecoverable(thrown)) details['isUnrecoverable'] = true;
  return {
    type: validStart(name, ERROR_TYPE_MAX_CHARACTERS),
    message: validStart(message, MESSAGE_MAX_CHARACTERS),
    details: Object.keys(details).length === 0 ? '' : JSON.stringify(details),
  };
}

/** Creates the error that a later attempt gets from a step whose error was caught. */
export function replayedError(stepName: string, stored: WireJournalError | null): Error {
  const parsed = unlessThrown((): unknown => JSON.parse(stored?.details ?? ''));
  const details = isObject(parsed) ? parsed : {};
  const type = stored?.type || 'Error';
  const builtIn = BUILT_IN_CLASSES.find(({ name }) => name === type) ?? Error;
  const ErrorClass = details['isUnrecoverable'] === true ? UnrecoverableError : builtIn;
  const error = new ErrorClass(stored?.message);
  error.name = type;
  for (const field of STORED_FIELDS) {
    if (details[field] !== undefined) Object.assign(error, { [field]: details[field] });
  }
  replayedSteps.set(error, stepName);
  return error;
}

/** Returns advice for a failure if the error, or one of its causes, was replayed from the journal. */
export function replayAdvice(jobId: string, error: unknown, causes = MAX_CAUSES): string | undefined {
  if (!isObject(error) || causes < 0) return undefined;
  const stepName = replayedSteps.get(error);
  if (stepName === undefined) {
    const cause = unlessThrown(() => error['cause']);
    return replayAdvice(jobId, cause, causes - 1);
  }
  const word = /^[\w.:/-]+$/.test(stepName) ? stepName : `'${stepName.replaceAll("'", String.raw`'\''`)}'`;
  return `this error was replayed from the journal: \`synod job retry ${jobId} --from ${word}\` runs the step again`;
}
