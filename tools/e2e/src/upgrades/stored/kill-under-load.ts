import { spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalCluster } from '../../harness/cluster.js';
import { guardPidOf } from '../../harness/file-limits.js';
import { hasEnded } from '../../harness/pids.js';
import { until } from '../../harness/until.js';
import { untilLongTails } from './checkpoints.js';
import { command, DIRECTORY_VARIABLE } from './effects.js';
import { UNREPORTED_OUTPUT } from './recording.js';

const SUBMITTERS = 2;
/** The text of the output is not in the command, so a spool that holds the text holds the result. */
const UNREPORTED_SCRIPT = `until [ -e "$${DIRECTORY_VARIABLE}/killed" ]; do sleep 0.1; done; echo unreported $((6 * 7))`;

interface Kill {
  readonly killedAtMs: number;
  readonly acknowledged: readonly string[];
}

/** Starts a command that finishes once the coordinators are dead, and returns its id. */
export async function startUnreported({ client }: LocalCluster): Promise<string> {
  const { jobId } = await client.submit({ ...command(UNREPORTED_SCRIPT), queue: 'load' });
  await until('the command to run', async () => (await client.get(jobId)).state === 'running' || undefined);
  return jobId;
}

/**
 * Kills all coordinators while clients submit commands and the agent runs them. Then it kills the agent and its guard,
 * as soon as the results that the agent can no longer report are in its spool.
 */
export async function killUnderLoad(cluster: LocalCluster): Promise<Kill> {
  const acknowledged: string[] = [];
  const killed = new AbortController();
  const submit = async () => {
    while (!killed.signal.aborted) {
      const { jobId } = await cluster.client.submit({ ...command(), queue: 'load' }, { signal: killed.signal });
      acknowledged.push(jobId);
    }
  };
  const submitters = Promise.allSettled(Array.from({ length: SUBMITTERS }, submit));
  await untilLongTails(cluster);
  await Promise.all(cluster.coordinatorIds().map((id) => cluster.process(id).end('SIGKILL')));
  killed.abort();
  await submitters;

  writeFileSync(join(cluster.directory, 'killed'), '');
  const guardPid = guardPidOf(cluster, 'w1');
  await until('the results to be in the spool', () => (!runsCommands(guardPid) && isSpooled(cluster)) || undefined);
  process.kill(guardPid, 'SIGSTOP');
  await cluster.process('w1').end('SIGKILL');
  process.kill(guardPid, 'SIGKILL');
  await until('the guard to end', () => hasEnded(guardPid) || undefined);
  return { killedAtMs: Date.now(), acknowledged };
}

/** Whether one of the guard's children is a job's command. The guard has helpers too. */
function runsCommands(guardPid: number): boolean {
  const { stdout } = spawnSync('ps', ['-ww', '-o', 'args=', '--ppid', String(guardPid)], { encoding: 'utf8' });
  return stdout.includes(DIRECTORY_VARIABLE);
}

function isSpooled(cluster: LocalCluster): boolean {
  const spool = readFileSync(join(cluster.dataOf('w1'), 'spool', 'data.mdb'));
  return spool.includes(btoa(`${UNREPORTED_OUTPUT}\n`));
}
