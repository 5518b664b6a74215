import { path } from './paths.js';
import { Problem } from './problem.js';
import { change } from './requests.js';

interface Definition {
  readonly kind: 'schedule' | 'queue' | 'limit';
  readonly name: string;
  /** The revision that the form has shown. Undefined if the form creates the definition. */
  readonly revision: string | undefined;
}

/**
 * Saves a form's schedule, queue or named limit. It never replaces a definition that the user hasn't seen.
 * @throws Problem
 */
export async function saveDefinition<Answer>({ kind, name, revision }: Definition, body: object): Promise<Answer> {
  try {
    return await change<Answer>('PUT', path`/v1/${kind}s/${name}`, { ...body, ifRevision: revision ?? 0 });
  } catch (error) {
    if (revision !== undefined || !(error instanceof Problem) || error.code !== 'REVISION_MISMATCH') throw error;
    const message = `There is already a ${kind} named ${name}. Choose another name, or edit that ${kind}.`;
    throw new Problem(error.status, message, error.code);
  }
}
