import assert from 'node:assert/strict';
import type { SynodClient } from '@synod/client';
import type { Figures } from '../comparison.js';
import { withResources } from '../peers/resources.js';
import { installPeerPackages } from '../python/environment.js';
import { PythonProcess } from '../python/python-process.js';
import { CpuMeter } from './cpu-meter.js';

/** The commands of `breadth_groups.py`, by metric. */
const GROUP_COMMANDS = {
  'Python: 1,000 plain jobs': 'plain',
  'Python: a group of 1,000': 'group',
  'Python: a fan-out of 1,000': 'fan-out',
};

/** Measures Celery's `revoke` of waiting tasks. `env` names the broker. On Synod, `client` checks the outcome. */
export function measureRevoke(
  python: string,
  env: NodeJS.ProcessEnv,
  serverPid: number,
  client?: SynodClient,
): Promise<Figures> {
  return withResources(async (keep) => {
    const packages = installPeerPackages(python);
    const sender = keep(new PythonProcess(python, ['breadth_revoke.py'], { ...env, PYTHONPATH: packages }));
    await sender.ask('send');
    const { cpuMs } = await new CpuMeter([serverPid, sender.pid]).measure(() => sender.ask('revoke'));
    if (client !== undefined) {
      const { total } = await client.bulk.count({ queue: 'celery', states: ['cancelled'] });
      // One more task is revoked before the measurement.
      assert.equal(total, 901);
    }
    return { 'Celery: revoke of 900 ids': cpuMs };
  });
}

/** Measures the same short tasks as plain jobs, as a group and as a fan-out, with their worker. */
export function measureGroups(
  python: string,
  addresses: { readonly grpc: string; readonly http: string },
  serverPid: number,
): Promise<Figures> {
  return withResources(async (keep) => {
    const workerArgs = ['-m', 'synod', 'worker', 'breadth_tasks', '--processes=2'];
    const worker = keep(new PythonProcess(python, workerArgs, { SYNOD_ADDRESS: addresses.grpc }));
    const sender = keep(new PythonProcess(python, ['breadth_groups.py'], { SYNOD_ADDRESS: addresses.http }));
    const run = (command: string) => Promise.race([sender.ask(command), worker.failure]);
    const meter = new CpuMeter([serverPid, worker.pid, sender.pid]);
    // The first jobs start the worker's processes, and warm up the coordinator.
    await run('plain');
    const figures: Record<string, number> = {};
    for (const [metric, command] of Object.entries(GROUP_COMMANDS)) {
      figures[metric] = (await meter.measure(() => run(command))).cpuMs;
    }
    return figures;
  });
}
