import { SynodClientError, type Job, type SynodClient } from '@synod/client';

/**
 * Returns the warning about a workflow step that has run, such as that a secret was masked in its result. The workflow
 * holds the warning. Returns undefined if there is none, or if the workflow can't be read.
 */
export async function stepWarning(
  client: SynodClient,
  { parent, part, attempts, state }: Job,
): Promise<string | undefined> {
  if (parent === undefined || (state !== 'succeeded' && attempts.length === 0)) return undefined;
  try {
    const { parts } = await client.get(parent);
    return parts?.steps.find(({ name }) => name === part)?.warning || undefined;
  } catch (error) {
    if (error instanceof SynodClientError) return undefined;
    throw error;
  }
}
