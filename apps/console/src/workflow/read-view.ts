import { Problem } from '../api/problem.js';
import { read } from '../api/requests.js';

/**
 * Reads from a route that older coordinators lack. The job in the path must be known to exist, so that status 404 can
 * only mean a missing route.
 */
export async function readView<Answer>(path: string, what: string, stop: AbortSignal): Promise<Answer> {
  try {
    return await read<Answer>(path, stop);
  } catch (error) {
    if (!(error instanceof Problem) || error.status !== 404) throw error;
    throw new Problem(404, `This coordinator runs an older version of Synod. Upgrade it to see ${what}.`);
  }
}
