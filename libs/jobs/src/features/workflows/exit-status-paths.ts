// Other tools have conditions such as `a.exitCode == 3`. Here that path reads a field of the result, and a step that has
// failed has no result. Skipping the reader would take the wrong branch in just the case that its author had in mind.
import { hasItemFailed } from '../../model/records/workflows/allowed-failures.js';
import { pathText } from '../../model/records/workflows/conditions.js';
import type { ResultPath } from '../../model/records/workflows/conditions.js';
import type { ChildrenEntry } from '../../model/storage/children-entry.js';

/** Matches the usual names of an exit status. Changing this pattern needs a new feature level. */
const EXIT_STATUS_FIELD = /^(?:(?:exit|return|ret)[_-]?(?:code|status)|exit|rc)$/i;

/** Whether a path names an exit status, of the step itself or of one of its items. */
export function looksForExitStatus({ path }: ResultPath): boolean {
  return EXIT_STATUS_FIELD.test(path.find((field) => !/^\d+$/.test(field)) ?? '');
}

/** Says that a path doesn't read the exit status, and what to write instead. */
export function exitStatusAdvice({ step }: ResultPath): string {
  return `a field of ${step}'s result, not its exit status: to run after a failure, write needs: {${step}: failed}, or let the command write its status to $SYNOD_RESULT and exit with 0`;
}

/** Whether the result that `path` leads into is missing because of a failure, and not because its job never ran. */
export function isMissingAfterFailure(parts: ChildrenEntry, index: number, { path }: ResultPath): boolean {
  const note = parts.noteOf(index);
  if (parts.hasResult(index)) {
    const item = Number(path[0]);
    return hasItemFailed(note, item) || (note.innerFailures !== undefined && note.emptyItems?.includes(item) === true);
  }
  return parts.states.get(index) === 'failed' || note.innerFailures !== undefined;
}

export function exitStatusProblem(source: ResultPath): string {
  return `${pathText(source)} is missing, because it is ${exitStatusAdvice(source)}`;
}
