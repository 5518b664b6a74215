import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import type { JobSpec } from '@synod/client';
import { HANG_LIMIT_MS } from '@synod/testkit';
import type { LocalCluster } from '../../harness/cluster.js';

/** The variable that tells commands and Celery's tasks the cluster's directory, so that no job names a path. */
export const DIRECTORY_VARIABLE = 'STORED_CLUSTER';

/** A command that adds its job's id to the file `effects`, and then runs `script`. A slow machine doesn't lose it. */
export function command(script = 'true'): JobSpec {
  const args = ['-c', `echo "$SYNOD_JOB_ID" >> "$${DIRECTORY_VARIABLE}/effects"; ${script}`];
  return { exec: { command: 'sh', args }, lostAfterMs: HANG_LIMIT_MS };
}

/** Returns a line for each run of a command or a Celery task. The file is stored, so runs before the kill count too. */
export function effectsOf(cluster: LocalCluster): string[] {
  return readFileSync(join(cluster.directory, 'effects'), 'utf8').trimEnd().split('\n');
}

/** Waits for a command, and returns how it has ended and how often it has run. */
export async function commandOutcome(cluster: LocalCluster, jobId: string): Promise<object> {
  const { state, attempts } = await cluster.client.wait(jobId, { timeoutMs: HANG_LIMIT_MS });
  const stdout = new TextDecoder().decode(attempts.at(-1)?.stdoutTail);
  return { state, stdout, runs: effectsOf(cluster).filter((line) => line === jobId).length };
}

/** Returns the outcome of each of these commands, with its job's id. */
export async function commandOutcomes(cluster: LocalCluster, jobIds: readonly string[]): Promise<object[]> {
  const outcomes: object[] = [];
  for (const jobId of jobIds) outcomes.push({ jobId, ...(await commandOutcome(cluster, jobId)) });
  return outcomes;
}
