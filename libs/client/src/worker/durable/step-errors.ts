import { ERROR_TYPE_MAX_CHARACTERS, JOURNAL_ERROR_DETAILS_MAX_BYTES, MESSAGE_MAX_CHARACTERS } from '@synod/wire';
import type { WireJournalError } from '@synod/wire';
import { isObject, type Fields } from '../../values/plain.js';
import { unlessThrown, validStart } from '../../values/text-of.js';
import { describeThrown } from '../handlers/thrown.js';
import { describe, recreate, type Description, type ErrorReplay } from './error-fields.js';
import { DurableStepError, StepFailed } from './errors.js';

/** If the details are too large, the fields that are longer than each of these limits are left out in turn. */
const FIELD_LIMITS = [1_000, 200, 40, 0];
const MAX_CAUSES = 4;

/** What a stored error has besides its type and its message. */
interface Details {
  /** Absent if the error is too large to describe. */
  readonly thrown?: Description;
  /** The last entry whose result the handler got before this error. Empty if there is none. */
  readonly after?: string;
  /** For a step with options, in place of the other details: the error's small JSON fields. */
  readonly data?: Fields | undefined;
}

/** The step that each replayed error comes from. */
const replayedSteps = new WeakMap<object, string>();

/** Converts what a step without options has thrown to the form in which a journal stores it. */
export function storedError(thrown: unknown, after: string): WireJournalError {
  const details = detailsText((limit) => ({ thrown: describe(thrown, limit), after }));
  return journalErrorOf(thrown, details ?? JSON.stringify({ after }));
}

/** Converts what one try of a step with options has thrown to the form in which a journal stores it. */
export function storedTryError(thrown: unknown): WireJournalError {
  const details = detailsText((limit) => {
    const description = describe(thrown, limit);
    return { data: 'fields' in description ? description.fields : undefined };
  });
  return journalErrorOf(thrown, details ?? '');
}

/** Creates what a step with options throws after its last try, in the first run and in every replay. */
export function stepFailure(stepName: string, stored: WireJournalError | null, tries: number): StepFailed {
  const { type = 'Error', message = '' } = stored ?? {};
  return new StepFailed(message, { stepName, errorName: type, data: detailsOf(stored).data ?? {}, tries });
}

function journalErrorOf(thrown: unknown, details: string): WireJournalError {
  const { name = 'Error', message } = describeThrown(thrown);
  return {
    type: validStart(name, ERROR_TYPE_MAX_CHARACTERS),
    message: validStart(message, MESSAGE_MAX_CHARACTERS),
    details,
  };
}

/** Encodes the most complete details that fit into a journal, if any do. */
function detailsText(detailsWithin: (fieldLimit: number) => Details): string | undefined {
  for (const limit of FIELD_LIMITS) {
    const text = unlessThrown(() => JSON.stringify(detailsWithin(limit)));
    if (text !== undefined && Buffer.byteLength(text) <= JOURNAL_ERROR_DETAILS_MAX_BYTES) return text;
  }
  return undefined;
}

export function detailsOf(stored: WireJournalError | null): Details {
  const parsed = unlessThrown((): unknown => JSON.parse(stored?.details ?? ''));
  return isObject(parsed) ? parsed : {};
}

/**
 * Creates what a later attempt gets from a step whose error was caught.
 * @throws DurableStepError if the journal doesn't say enough about the error
 */
export function replayedError(stepName: string, stored: WireJournalError | null, replay: ErrorReplay): unknown {
  const { thrown } = detailsOf(stored);
  if (!isObject(thrown)) {
    throw new DurableStepError(
      `the ${stored?.type} of the step "${stepName}" can't be replayed: inside the step, throw a simpler error instead`,
    );
  }
  // `details` may hold only the start of a long message, so the entry's own message is used.
  const hasMessage = 'message' in thrown && thrown.message !== '';
  const error = recreate(hasMessage ? { ...thrown, message: stored?.message ?? '' } : thrown, replay);
  if (isObject(error)) replayedSteps.set(error, stepName);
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
