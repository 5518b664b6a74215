import { LocalCluster } from '@synod/e2e';
import { comparedRows, takeTurns } from '../comparison.js';
import { redisName, startRedis } from '../peers/replica-sets.js';
import { withResources } from '../peers/resources.js';
import type { Keep } from '../peers/resources.js';
import { installPeers } from '../peers/servers.js';
import { WorkloadProcess } from '../peers/workload-process.js';
import type { Row } from '../report.js';
import type { Caller } from './caller.js';
import { setupsOf, sizesOf } from './setups.js';
import type { Setup, SetupOptions } from './setups.js';

export interface OneAtATimeOptions extends SetupOptions {
  readonly rounds: number;
  readonly calls: number;
}

interface Contender {
  readonly name: string;
  readonly caller: WorkloadProcess<Caller>;
}

const SCENARIO = 'one job at a time';
const IN_LOOP = 'submit, in a loop';
const IDLE = 'submit, idle system';
const TO_RESULT = 'submit to result';

/** Compares Synod with BullMQ for a caller that submits one job and waits. */
export function measureOneAtATime({ rounds, calls, ...options }: OneAtATimeOptions): Promise<Row[]> {
  const setups = setupsOf(options);
  return withResources(async (keep) => {
    const contenders: Contender[] = [];
    for (const copies of sizesOf(options)) contenders.push(await startBullMq(copies, keep));
    for (const setup of setups) contenders.push(await startSynod(setup, keep));
    for (const { caller } of contenders) await caller.call('runInLoop', calls / 2);
    const results = await takeTurns(SCENARIO, contenders, rounds, async ({ caller }) => ({
      [IN_LOOP]: await caller.call('submitInLoop', calls),
      [IDLE]: await caller.call('submitWhenIdle', calls / 10),
      [TO_RESULT]: await caller.call('runInLoop', calls / 2),
    }));
    return [IN_LOOP, IDLE, TO_RESULT].flatMap((metric) => comparedRows(SCENARIO, metric, 'ms', results));
  });
}

async function startBullMq(copies: number, keep: Keep): Promise<Contender> {
  const installed = installPeers('redis');
  const { packages } = installed;
  const addresses = (await startRedis(installed, copies, keep)).map(({ address }) => address);
  const caller = keep(new WorkloadProcess<Caller>('caller', 'bullmq', { addresses, packages }));
  return { name: `BullMQ, ${redisName(copies)}`, caller };
}

async function startSynod({ name, coordinators, apps, packages }: Setup, keep: Keep): Promise<Contender> {
  const { addresses } = keep(await LocalCluster.start({ coordinators, agents: 0, apps }));
  return { name, caller: keep(new WorkloadProcess<Caller>('caller', 'synod', { addresses, packages })) };
}
