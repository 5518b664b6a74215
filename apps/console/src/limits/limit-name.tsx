import { path, withQuery } from '../api/paths.js';
import { withBase } from '../api/public-url.js';
import type { Limit } from '../api/types.js';

interface Props {
  readonly name: string;
  /** The named limits that the user may see. */
  readonly limits: readonly Pick<Limit, 'name'>[];
  /** The text to search for among the limit's keys. */
  readonly findKey?: string;
}

/** The name of a limit. It links to the limit's page if the user may see that page. */
export function LimitName({ name, limits, findKey }: Props) {
  if (!limits.some((limit) => limit.name === name)) {
    return <span title="Only a token for all of its queues can open this limit.">{name}</span>;
  }
  return <a href={withBase(withQuery(path`/limits/${name}`, { findKey }))}>{name}</a>;
}
