import { execFileSync } from 'node:child_process';
import { LocalCluster } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import type { Figures } from '../comparison.js';
import { cpuSecondsWithReaped, treeCpuSeconds, untilQuiet } from '../process-costs.js';
import { timed } from '../report.js';
import type { Row } from '../report.js';
import { withResources } from './resources.js';
import type { Keep } from './resources.js';
import type { SynodBuild } from './synod-builds.js';
import { loadClient } from './synod.js';

interface Contender {
  readonly name: string;
  /** Runs the command this many times, and resolves when all runs have succeeded. */
  readonly run: (commands: number) => Promise<void>;
  readonly serverPids: readonly number[];
}

const SCENARIO = 'peers, commands';
const COMMAND = '/bin/true';
const PARALLELISM = 4;
const MAX_WARM_UP_COMMANDS = 1_000;
const RATE = 'rate';
const CPU = 'CPU';

const XARGS: Contender = {
  name: `xargs -P ${PARALLELISM}`,
  run(commands) {
    execFileSync('xargs', ['-P', String(PARALLELISM), '-n', '1', COMMAND], { input: 'x\n'.repeat(commands) });
    return Promise.resolve();
  },
  serverPids: [],
};

/** Compares an array of commands on one coordinator and one agent with `xargs`. Both run as many commands at a time. */
export function compareCommands(builds: readonly SynodBuild[], commands: number, rounds: number): Promise<Row[]> {
  return withResources(async (keep) => {
    const contenders: Contender[] = [];
    for (const build of builds) contenders.push(await startSynod(build, keep));
    contenders.push(XARGS);
    for (const { run } of contenders) await run(Math.min(commands, MAX_WARM_UP_COMMANDS));
    const results = await takeTurns(SCENARIO, contenders, rounds, (contender) => measure(contender, commands));
    return [...comparedRows(SCENARIO, RATE, 'jobs/s', results), ...comparedRows(SCENARIO, CPU, 'ms/job', results)];
  });
}

async function startSynod({ name, apps, packages }: SynodBuild, keep: Keep): Promise<Contender> {
  const cluster = keep(await LocalCluster.start({ coordinators: 1, agents: 1, capacity: PARALLELISM, apps }));
  const { SynodClient } = loadClient(packages);
  const run = async (commands: number): Promise<void> => {
    const client = new SynodClient({ addresses: cluster.addresses });
    try {
      const { jobId } = await client.submit({ exec: { command: COMMAND }, array: commands });
      const { parts } = await client.wait(jobId);
      if (parts?.succeeded !== commands) throw new Error(`of ${commands} commands, ${parts?.succeeded} succeeded`);
    } finally {
      client.close();
    }
  };
  return { name, run, serverPids: [...cluster.pids().values()] };
}

async function measure({ run, serverPids }: Contender, commands: number): Promise<Figures> {
  // This process counts too, because it is Synod's client and the parent of xargs.
  const usedSeconds = (): number => cpuSecondsWithReaped(process.pid) + treeCpuSeconds(serverPids);
  const usedBefore = usedSeconds();
  const { from, to } = await timed(() => run(commands));
  await untilQuiet(usedSeconds);
  return { [RATE]: (1_000 * commands) / (to - from), [CPU]: (1_000 * (usedSeconds() - usedBefore)) / commands };
}
