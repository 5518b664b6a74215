import { emptyConditionsOf, hasCondition } from '@synod/wire';
import { checked, invalid, required } from './checks.js';

interface Selection {
  readonly jobIds?: readonly string[] | undefined;
  readonly filter?: object;
}

/**
 * Validates the request of a bulk action as `checked` does, and refuses a selector that is given but empty. A dry run
 * is no exception, because its caller goes on to act on the ids that it returns.
 * @throws SynodClientError `invalidArgument`
 */
export function checkedSelection<Given extends Selection>(message: string, given: Given): Given {
  const selection = checked(message, required(given, 'selection'));
  // Only the original has the undefined fields, and only the copy has the values of a class's getters.
  const [empty] = emptyConditionsOf({ ...given.filter, ...selection.filter });
  if (empty !== undefined) {
    throw invalid(
      `filter.${empty}`,
      'is empty or undefined, which would select more jobs: give a value, or leave it out',
    );
  }
  if (selection.jobIds !== undefined || hasCondition(selection.filter ?? {})) return selection;
  for (const name of ['jobIds', 'filter'] as const) {
    if (name in given && given[name] === undefined) {
      throw invalid(name, 'is undefined, and nothing else selects jobs: say which jobs, by their ids or by a filter');
    }
  }
  return selection;
}
