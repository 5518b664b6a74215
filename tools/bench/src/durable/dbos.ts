import { loadPackage } from '../peers/load-package.js';
import { countSteps } from './durable-library.js';
import type { DurableLibrary, RunInput } from './durable-library.js';

type Workflow = (input: RunInput) => Promise<number>;

interface Dbos {
  setConfig(config: { name: string; systemDatabaseUrl: string; logLevel: string }): void;
  registerWorkflow(workflow: Workflow, config: { name: string }): Workflow;
  runStep(run: () => Promise<number>, config: { name: string }): Promise<number>;
  launch(): Promise<void>;
  shutdown(): Promise<void>;
}

/** DBOS accepts a workflow's name only once in a process. */
let workflow: Workflow | undefined;

/** Calls the workflow directly, which runs it in the caller's process. That is DBOS's fastest way, and uses no queue. */
export const dbos: DurableLibrary = {
  async open({ addresses: [primary = ''], packages }) {
    const { DBOS } = loadPackage<{ DBOS: Dbos }>('@dbos-inc/dbos-sdk', packages);
    workflow ??= DBOS.registerWorkflow((input) => countSteps(input, (name, run) => DBOS.runStep(run, { name })), {
      name: 'count',
    });
    DBOS.setConfig({ name: 'bench', systemDatabaseUrl: `postgres://bench@${primary}/postgres`, logLevel: 'error' });
    await DBOS.launch();
    const registered = workflow;
    return { run: (input) => registered(input), close: () => DBOS.shutdown() };
  },
};
