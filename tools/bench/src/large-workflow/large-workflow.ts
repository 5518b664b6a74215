import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as pause } from 'node:timers/promises';
import { LocalCluster } from '@synod/e2e';
import { STEPS_MAX } from '@synod/wire';
import { median } from '../report.js';
import type { Row } from '../report.js';
import { WorkflowCalls } from './workflow-calls.js';

export interface LargeWorkflowOptions {
  readonly rounds: number;
  /** Another built checkout, whose coordinator is measured afterwards. */
  readonly beside: string | undefined;
}

/** How long to keep measuring after a call has returned, to include the work that follows it. */
const FOLLOW_UP_MS = 300;
/** Long enough for a checkpoint to be written, which starts at most 10 s after a change. */
const CHECKPOINT_WAIT_MS = 12_000;

/**
 * Measures how long a workflow of the largest size holds a coordinator's event loop, for every call that carries such a
 * workflow. The cluster has one coordinator, which therefore receives each call and also applies it.
 */
export async function measureLargeWorkflow({ rounds, beside }: LargeWorkflowOptions): Promise<Row[]> {
  const own = await measureBuild(rounds, 'this build');
  return beside === undefined ? own : [...own, ...(await measureBuild(rounds, beside, join(beside, 'dist', 'apps')))];
}

async function measureBuild(rounds: number, contender: string, apps?: string): Promise<Row[]> {
  const cluster = await LocalCluster.start({
    coordinators: 1,
    agents: 0,
    ...(apps === undefined ? {} : { apps }),
    coordinatorWrapper: (_id, directory) => [
      'env',
      `NODE_OPTIONS=--require "${join(__dirname, 'turn-probe.cjs')}"`,
      `SYNOD_BENCH_TURNS_FILE=${turnsFileIn(directory)}`,
    ],
  });
  const calls = new WorkflowCalls(cluster.addressOf('c1'), cluster.httpOf('c1'));
  const work = { ...calls.byName, 'waiting for a checkpoint': () => pause(CHECKPOINT_WAIT_MS) };
  try {
    const turnsMs = new Map<string, number[]>();
    for (let round = 0; round < rounds; round++) {
      for (const [name, run] of Object.entries(work)) {
        turnsMs.set(name, [...(turnsMs.get(name) ?? []), await longestTurnMs(turnsFileIn(cluster.directory), run)]);
      }
    }
    return [...turnsMs].map(([metric, values]) => ({
      scenario: `longest turn of the event loop with ${STEPS_MAX} steps`,
      metric,
      contender,
      value: median(values),
      unit: 'ms of CPU',
      note: `worst ${Math.round(Math.max(...values))}`,
    }));
  } finally {
    calls.close();
    await cluster.stop();
  }
}

function turnsFileIn(directory: string): string {
  return join(directory, 'turns.txt');
}

async function longestTurnMs(turnsFile: string, run: () => Promise<unknown>): Promise<number> {
  writeFileSync(turnsFile, '');
  await run();
  await pause(FOLLOW_UP_MS);
  return Math.max(...readFileSync(turnsFile, 'utf8').split('\n').map(Number));
}
