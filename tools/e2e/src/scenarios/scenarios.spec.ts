import { SynodWorker } from '@synod/client';
import { TestClient } from '@synod/client/testing';
import { LocalCluster } from '../harness/cluster.js';
import { until } from '../harness/until.js';
import { createWorkDirectory } from '../harness/work-directory.js';
import { findPython } from '../worker-conformance/commands.js';
import { clientTarget } from './runner/client-target.js';
import { PythonTargets } from './runner/python-target.js';
import { ScenarioRun } from './runner/scenario-run.js';
import { scriptHandler } from './runner/script.js';
import { readScenarios, type TargetName } from './runner/table.js';
import type { Target } from './runner/target.js';

const scenarios = readScenarios();
const python = process.env.SYNOD_E2E_PYTHON ?? findPython() ?? '';

function testScenarios(targetName: TargetName, createTarget: (own: string) => Target): void {
  for (const [index, { subject, name, except, actions }] of scenarios.entries()) {
    if (except?.[targetName]) continue;
    it.concurrent(`${targetName}: ${subject}: ${name}`, async () => {
      const own = `${targetName}-${index}-own`;
      expect(await new ScenarioRun(createTarget(own), own).problemsOf(actions)).toEqual([]);
    });
  }
}

describe('a real cluster', () => {
  let cluster: LocalCluster;
  let worker: SynodWorker;

  beforeAll(async () => {
    // Test clients accept what a cluster with a value store accepts.
    const coordinatorArgs = ['--value-store', createWorkDirectory('synod-values-')];
    cluster = await LocalCluster.start({ coordinators: 1, agents: 0, coordinatorArgs });
    await until('the value store', async () => (await cluster.status()).valueStore?.available || undefined);
    worker = new SynodWorker({ addresses: cluster.addresses, handlers: [scriptHandler], capacity: 100, log: false });
    await worker.start();
  });

  afterAll(async () => {
    await worker.stop({ graceMs: 0 });
    await cluster.stop();
  });

  testScenarios('cluster', (own) => clientTarget(cluster.client, own));
});

describe("TypeScript's test client", () => {
  testScenarios('typescript', (own) => clientTarget(new TestClient({ handlers: [scriptHandler] }), own));
});

(python ? describe : describe.skip)("Python's test client (needs Python)", () => {
  let targets: PythonTargets;

  beforeAll(() => {
    targets = new PythonTargets(python);
  });

  afterAll(() => targets.stop());

  testScenarios('python', (own) => targets.target(own));
});
