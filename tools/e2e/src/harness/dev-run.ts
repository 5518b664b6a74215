import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { appMain, AppProcess, NODE, runToEnd, type Finished } from './processes.js';

interface ClusterFile {
  readonly adminToken?: string;
  readonly processes: readonly { readonly role: string; readonly id: string; readonly pid: number }[];
}

/** A cluster of `synod dev` with its data in `directory`, which can be stopped and started again. */
export class DevRun {
  readonly data: string;
  private process: AppProcess | undefined;

  constructor(
    private readonly directory: string,
    readonly basePort: number,
    private readonly coordinators: number,
  ) {
    this.data = join(directory, `data-${basePort}`);
  }

  get addresses(): string[] {
    return Array.from({ length: this.coordinators }, (_, index) => `127.0.0.1:${this.basePort + 1 + index}`);
  }

  /** The URL of a coordinator's HTTP server. The first coordinator has the number 1. */
  url(number = 1): string {
    return `http://127.0.0.1:${this.basePort + 100 + number}`;
  }

  /** Resolves with the link to the console that `synod dev` prints, once the cluster is ready. */
  async start(args: readonly string[] = [], { env = {}, apps }: { env?: NodeJS.ProcessEnv; apps?: string } = {}) {
    const shape = [
      '--data',
      this.data,
      '--base-port',
      String(this.basePort),
      '--coordinators',
      String(this.coordinators),
    ];
    const log = join(this.directory, 'dev.log');
    this.process = new AppProcess('cli', 'dev', ['dev', ...shape, '--agents', '1', ...args], log, [], apps, env);
    const [line] = await Promise.all([
      this.process.lineThat((text) => text.includes('the console: ')),
      this.process.line('ready'),
    ]);
    return line.slice(line.indexOf('http://'));
  }

  async stop(signal: NodeJS.Signals = 'SIGTERM'): Promise<void> {
    await this.process?.end(signal);
  }

  get clusterFile(): ClusterFile {
    return JSON.parse(readFileSync(join(this.data, 'cluster.json'), 'utf8')) as ClusterFile;
  }

  pidOf(id: string): number {
    const found = this.clusterFile.processes.find((process) => process.id === id);
    if (found === undefined) throw new Error(`no process ${id}`);
    return found.pid;
  }

  /** Runs the command line against this cluster, without giving it a token. */
  synod(args: readonly string[], env: NodeJS.ProcessEnv = {}): Promise<Finished> {
    return runToEnd(NODE, [appMain('cli'), ...args], { env: { SYNOD_ADDRESS: this.addresses.join(','), ...env } });
  }
}
