import { randomUUID } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { loadPackage } from '../peers/load-package.js';
import type { DurableLibrary } from './durable-library.js';

interface Closable {
  close(): Promise<void>;
}

interface WorkerSdk {
  Runtime: { install(options: object): void };
  DefaultLogger: new (level: string) => object;
  NativeConnection: { connect(options: object): Promise<Closable> };
  Worker: { create(options: object): Promise<{ run(): Promise<void>; shutdown(): void }> };
  bundleWorkflowCode(options: object): Promise<object>;
}

interface ClientSdk {
  Connection: { connect(options: object): Promise<Closable> };
  Client: new (options: object) => { workflow: { execute(type: string, options: object): Promise<number> } };
}

const TASK_QUEUE = 'bench';

/**
 * Temporal bundles workflows from a file and runs them in a sandbox, so this one can't share `countSteps`. Its steps are
 * local activities, which are Temporal's fastest.
 */
const WORKFLOWS = `
const { proxyLocalActivities } = require('@temporalio/workflow');
const { addOne } = proxyLocalActivities({ startToCloseTimeout: '10s' });
exports.count = async ({ steps }) => {
  let count = 0;
  for (let number = 1; number <= steps; number += 1) count = await addOne(count);
  return count;
};
`;

/** Temporal's runtime can be installed only once in a process, and bundling takes seconds. */
let bundle: Promise<object> | undefined;

export const temporal: DurableLibrary = {
  async open({ addresses: [address], packages }) {
    const sdk = loadPackage<WorkerSdk>('@temporalio/worker', packages);
    const { Client, Connection } = loadPackage<ClientSdk>('@temporalio/client', packages);
    const workflowBundle = await (bundle ??= prepare(sdk, packages));
    const workerConnection = await sdk.NativeConnection.connect({ address });
    const activities = { addOne: (count: number) => Promise.resolve(count + 1) };
    const worker = await sdk.Worker.create({
      connection: workerConnection,
      taskQueue: TASK_QUEUE,
      workflowBundle,
      activities,
    });
    const running = worker.run();
    const connection = await Connection.connect({ address });
    const { workflow } = new Client({ connection });
    return {
      run: (input) => workflow.execute('count', { taskQueue: TASK_QUEUE, workflowId: randomUUID(), args: [input] }),
      async close() {
        worker.shutdown();
        await running;
        await Promise.all([workerConnection.close(), connection.close()]);
      },
    };
  },
};

function prepare(sdk: WorkerSdk, packages: string): Promise<object> {
  const logger = new sdk.DefaultLogger('ERROR');
  sdk.Runtime.install({ logger, telemetryOptions: { logging: { filter: { core: 'ERROR', other: 'ERROR' } } } });
  // The bundler looks for Temporal's packages beside the file.
  const workflowsPath = join(packages, 'temporal-workflows.js');
  writeFileSync(workflowsPath, WORKFLOWS);
  return sdk.bundleWorkflowCode({ workflowsPath, logger });
}
