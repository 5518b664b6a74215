import { emptyConditionsOf, hasCondition } from '@synod/wire';
import { invalid } from '../../api/http/problems.js';
import type { Route } from '../../api/http/route.js';

const NO_JOBS = { status: 200, json: { jobIds: [], skipped: [], more: false } };

/**
 * Wraps the HTTP route of a bulk action, to handle the empty fields that protobuf can't tell from missing ones.
 *
 * - `jobIds: []` acts on no jobs. Clients send it when they pass on the result of a dry run that matched nothing.
 * - An empty condition is refused if nothing else selects. Beside another selector it is ignored, because generated
 *   clients send every field.
 */
export function withEmptySelectors(route: Route): Route {
  return {
    ...route,
    handle(input) {
      const { jobIds, filter = {} } = input.body as { readonly jobIds?: readonly string[]; readonly filter?: object };
      if (jobIds?.length === 0) return NO_JOBS;
      if (jobIds === undefined && !hasCondition(filter)) refuseEmptyConditions(filter);
      return route.handle(input);
    },
  };
}

function refuseEmptyConditions(filter: object): void {
  const violations = emptyConditionsOf(filter).map((name) => ({
    field: `filter.${name}`,
    description: 'is empty, and nothing else selects jobs: give a value; for all jobs, name their states',
  }));
  if (violations.length > 0) throw invalid(violations);
}
