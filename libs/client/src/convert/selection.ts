import { emptyConditionsOf, hasCondition } from '@synod/wire';
import { checked, fieldsOf, invalid, required } from './checks.js';

interface Selection {
  readonly jobIds?: readonly string[] | undefined;
  readonly ifRevisions?: readonly number[] | undefined;
  readonly filter?: object;
}

/**
 * Validates the request of a bulk action as `checked` does, and refuses a selector that is given but empty. A dry run
 * is no exception, because its caller goes on to act on the ids that it returns.
 * @throws SynodClientError `invalidArgument`
 */
export function checkedSelection<Given extends Selection>(message: string, given: Given): Given {
  const selection = checked(message, required(given, 'selection'));
  // The checked copy lacks the undefined fields.
  const [empty] = emptyConditionsOf(fieldsOf('JobFilter', given.filter ?? {}, 'filter'));
  if (empty !== undefined) {
    throw invalid(
      `filter.${empty}`,
      'is empty or undefined, which would select more jobs: give a value, or leave it out',
    );
  }
  // The cluster can't tell an empty list from a missing one, and would accept any revision.
  if (selection.ifRevisions?.length === 0 && selection.jobIds?.length !== 0) {
    throw invalid('ifRevisions', 'is empty: give one revision for each id in jobIds, or leave it out');
  }
  if (selection.jobIds !== undefined || hasCondition(selection.filter ?? {})) return selection;
  for (const name of ['jobIds', 'filter'] as const) {
    if (name in given && given[name] === undefined) {
      throw invalid(name, 'is undefined, and nothing else selects jobs: say which jobs, by their ids or by a filter');
    }
  }
  return selection;
}
