import { spawn } from 'node:child_process';
import type { ControlPlane } from '../../harness/kubernetes/control-plane.js';
import { killOnExit } from '../../harness/leftovers.js';
import type { Guest } from '../guest.js';
import type { ServiceClient } from './service-client.js';

const WATCH_PODS = [
  'get',
  'pods',
  '--all-namespaces',
  '--selector=app.kubernetes.io/managed-by=synod',
  '--watch',
  String.raw`-o=jsonpath={.metadata.name} {.metadata.deletionTimestamp} {.status}{"\n"}`,
];

interface Scene {
  readonly plane: ControlPlane;
  readonly guest: Guest;
  readonly client: ServiceClient;
}

/**
 * Runs a test, and prints what Synod and Kubernetes know if it fails. The pods' statuses are recorded during the test,
 * because a launcher deletes a pod as soon as its job has ended.
 */
export async function diagnosed(scene: Scene, test: () => Promise<void>): Promise<void> {
  const watch = spawn('kubectl', WATCH_PODS, { env: scene.plane.env, stdio: ['ignore', 'pipe', 'ignore'] });
  killOnExit(watch);
  let statuses = '';
  watch.stdout.on('data', (data: Buffer) => (statuses += data.toString()));
  try {
    await test();
  } catch (error) {
    printSection('the failure', String(error));
    printSection('the statuses of the pods', statuses);
    await printState(scene);
    throw error;
  } finally {
    watch.kill();
  }
}

async function printState({ plane, guest, client }: Scene): Promise<void> {
  for (const jobId of client.submitted) {
    for (const path of [`jobs/${jobId}`, `jobs/${jobId}/explain`, `jobs/${jobId}/logs`]) {
      printSection(path, await client.get(path).catch(String));
    }
  }
  const commands = [
    'get pods --all-namespaces',
    'events --all-namespaces',
    'logs --namespace=synod --tail=50 --selector=app.kubernetes.io/component=launcher',
    'logs --namespace=synod --tail=50 --selector=app.kubernetes.io/component=coordinator',
  ];
  for (const command of commands) {
    const { stdout, stderr } = await plane.run('kubectl', command.split(' '));
    printSection(`kubectl ${command}`, stdout + stderr);
  }
  const journal = 'date; journalctl --unit=kubelet --lines=80 --output=cat --no-pager';
  printSection("the guest's time, and the kubelet's log", await guest.run(journal).catch(String));
}

function printSection(title: string, text: string): void {
  process.stderr.write(`\n--- ${title} ---\n${text}\n`);
}
