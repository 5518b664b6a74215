import { Problem } from './problem.js';

/** The statuses with which a coordinator answers a route that it, or the leader, doesn't have. */
const MISSING_ROUTE_STATUSES = [404, 405, 501];

/**
 * Returns an error handler for a request whose route older coordinators lack. `purpose` completes the sentence
 * "Finish the upgrade to". The object in the request's path must be known to exist, or status 404 is ambiguous.
 */
export function explainMissingRoute(purpose: string): (error: unknown) => never {
  return (error) => {
    if (!(error instanceof Problem) || !MISSING_ROUTE_STATUSES.includes(error.status)) throw error;
    throw new Problem(error.status, `A coordinator runs an older version of Synod. Finish the upgrade to ${purpose}.`);
  };
}
