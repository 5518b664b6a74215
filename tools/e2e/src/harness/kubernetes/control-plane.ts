import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { generateKeyPairSync, randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync, writeFileSync } from 'node:fs';
import { request } from 'node:https';
import { delimiter, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { killOnExit } from '../leftovers.js';
import { freePorts } from '../ports.js';
import { runToEnd } from '../processes.js';
import type { Finished } from '../processes.js';
import { until } from '../until.js';
import { createWorkDirectory } from '../work-directory.js';

const CONTROLLERS = 'statefulset,deployment,replicaset,job,serviceaccount,pvc-protection,garbagecollector';

/** A real Kubernetes API server on loopback, with etcd and RBAC. It starts without controllers, scheduler and nodes. */
export class ControlPlane {
  readonly directory = createWorkDirectory('synod-kubernetes-');
  private readonly token = randomUUID();
  private readonly children: ChildProcess[] = [];
  private apiServer: ChildProcess | undefined;

  private constructor(
    private readonly programs: string,
    readonly port: number,
  ) {}

  /** `programs` is the directory that `tools/fetch/kubernetes.mjs` prints. */
  static async start(programs: string, apiServerFlags: readonly string[] = []): Promise<ControlPlane> {
    const [port = 0, etcdPort = 0, etcdPeerPort = 0] = await freePorts(3);
    const plane = new ControlPlane(programs, port);
    const etcd = `http://127.0.0.1:${etcdPort}`;
    plane.launch('etcd', [
      `--data-dir=${join(plane.directory, 'etcd')}`,
      `--listen-client-urls=${etcd}`,
      `--advertise-client-urls=${etcd}`,
      `--listen-peer-urls=http://127.0.0.1:${etcdPeerPort}`,
    ]);
    plane.launchApiServer(etcd, apiServerFlags);
    await until('the API server', () => plane.call('GET', '/api/v1/namespaces/default'));
    // The controller manager exits if the API server isn't healthy within ten seconds of its start.
    await until('the API server to be healthy', async () => {
      const { status } = await plane.run('kubectl', ['get', '--raw', '/healthz']);
      return status === 0 || undefined;
    });
    return plane;
  }

  /** The certificate of the API server, which signs itself. */
  get caFile(): string {
    return join(this.directory, 'apiserver.crt');
  }

  /** The file with the API server's address and the admin's token. */
  get kubeconfig(): string {
    return join(this.directory, 'kubeconfig');
  }

  /** The variables with which `helm` and `kubectl` are found, and act on this control plane as its admin. */
  get env(): NodeJS.ProcessEnv {
    return {
      PATH: `${this.programs}${delimiter}${process.env['PATH'] ?? ''}`,
      HOME: this.directory,
      KUBECONFIG: this.kubeconfig,
    };
  }

  /** Starts the controllers that create the pods and claims of workloads, and those in `others`. */
  startControllers(others: readonly string[] = []): void {
    this.launch('kube-controller-manager', [
      `--kubeconfig=${this.kubeconfig}`,
      `--controllers=${[CONTROLLERS, ...others].join(',')}`,
      `--root-ca-file=${this.caFile}`,
      '--leader-elect=false',
      '--secure-port=0',
    ]);
  }

  startScheduler(): void {
    this.launch('kube-scheduler', [`--kubeconfig=${this.kubeconfig}`, '--leader-elect=false', '--secure-port=0']);
  }

  run(program: 'helm' | 'kubectl', args: readonly string[], stdin = ''): Promise<Finished> {
    return runToEnd(join(this.programs, program), args, { env: this.env, stdin });
  }

  /** Calls the API as its admin, and rejects unless the call succeeds. */
  call<Result = unknown>(method: string, path: string, body?: object): Promise<Result> {
    const headers = {
      authorization: `Bearer ${this.token}`,
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
    };
    return new Promise((resolve, reject) => {
      const options = { host: '127.0.0.1', port: this.port, method, path, headers, ca: readFileSync(this.caFile) };
      request(options, (response) => {
        text(response)
          .then((answer) => {
            if ((response.statusCode ?? 0) >= 300) throw new Error(`${method} ${path}: ${answer}`);
            return JSON.parse(answer) as Result;
          })
          .then(resolve, reject);
      })
        .on('error', reject)
        .end(body && JSON.stringify(body));
    });
  }

  /** Kills the API server, starts it again, and waits until it answers. */
  async restartApiServer(): Promise<void> {
    const { apiServer } = this;
    if (apiServer === undefined) throw new Error('the API server has not been started');
    apiServer.kill('SIGKILL');
    await once(apiServer, 'exit');
    this.apiServer = this.launch('kube-apiserver', apiServer.spawnargs.slice(1));
    await until('the API server', () => this.call('GET', '/api/v1/namespaces/default'));
  }

  async stop(): Promise<void> {
    const running = this.children.filter(({ exitCode, signalCode }) => exitCode === null && signalCode === null);
    for (const child of running) child.kill('SIGKILL');
    await Promise.all(running.map((child) => once(child, 'exit')));
  }

  private launchApiServer(etcd: string, flags: readonly string[]): void {
    const { directory, port, token } = this;
    const write = (name: string, content: string | Buffer): string => {
      writeFileSync(join(directory, name), content, { mode: 0o600 });
      return join(directory, name);
    };
    const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
    const signingKey = write('accounts.key', privateKey.export({ type: 'sec1', format: 'pem' }));
    const server = `https://127.0.0.1:${port}`;
    const kubeconfig = {
      apiVersion: 'v1',
      kind: 'Config',
      clusters: [{ name: 'test', cluster: { server, 'certificate-authority': this.caFile } }],
      users: [{ name: 'admin', user: { token } }],
      contexts: [{ name: 'test', context: { cluster: 'test', user: 'admin' } }],
      'current-context': 'test',
    };
    write('kubeconfig', JSON.stringify(kubeconfig));
    this.apiServer = this.launch('kube-apiserver', [
      `--etcd-servers=${etcd}`,
      '--bind-address=127.0.0.1',
      '--advertise-address=127.0.0.1',
      '--endpoint-reconciler-type=none',
      `--secure-port=${port}`,
      `--cert-dir=${directory}`,
      `--token-auth-file=${write('tokens.csv', `${token},admin,admin,system:masters\n`)}`,
      '--authorization-mode=RBAC',
      `--service-account-issuer=${server}`,
      `--service-account-key-file=${signingKey}`,
      `--service-account-signing-key-file=${signingKey}`,
      '--service-cluster-ip-range=198.19.0.0/24',
      ...flags,
    ]);
  }

  private launch(program: string, args: readonly string[]): ChildProcess {
    const log = openSync(join(this.directory, `${program}.log`), 'a');
    const child = spawn(join(this.programs, program), args, { stdio: ['ignore', log, log] });
    closeSync(log);
    killOnExit(child);
    this.children.push(child);
    return child;
  }
}
