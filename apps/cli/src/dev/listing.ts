import { mkdirSync, rmSync } from 'node:fs';
import { hostname } from 'node:os';
import { dirname, join } from 'node:path';
import {
  identifyProcess,
  localClustersFolder,
  readLocalCluster,
  type LocalCluster,
  type ProcessIdentity,
} from '@synod/rpc';
import { CliError } from '../errors/failure.js';
import type { Child } from './child.js';
import { writeAtomically } from './files.js';
import type { DevOptions, PlannedProcess } from './plan.js';

export type ListedTokens = Pick<LocalCluster, 'token' | 'consoleToken'>;

export interface ListingModules {
  readonly env: Readonly<Record<string, string | undefined>>;
  readonly note: (line: string) => void;
}

/**
 * Keeps the file in which the owner's programs find a local cluster's token, and learn which process has each of its
 * ports (ADR 0109). An open cluster has the file only while it starts, because it may require tokens until then.
 */
export class Listing {
  private readonly file: string;
  private readonly supervisor = identifyProcess(process.pid);
  /** The processes that are serving, by their ids. */
  private readonly serving = new Map<string, ProcessIdentity | undefined>();
  private tokens: ListedTokens = {};
  private isPublished = false;

  constructor(
    private readonly options: Pick<DevOptions, 'access' | 'basePort'>,
    private readonly processes: readonly PlannedProcess[],
    private readonly modules: ListingModules,
  ) {
    this.file = fileOf(localClustersFolder(modules.env), options.basePort);
  }

  get consoleToken(): string | undefined {
    return this.tokens.consoleToken;
  }

  /** Claims the cluster's ports. Call it when they are known to be free, because it replaces an earlier cluster's file. */
  publish(): void {
    try {
      mkdirSync(dirname(this.file), { recursive: true, mode: 0o700 });
      this.write();
    } catch (error) {
      if (this.options.access === 'open') return;
      throw new CliError('fileUnreadable', `${this.problemOf(error)}; set SYNOD_LOCAL_DIR to a folder of yours`);
    }
    this.isPublished = true;
  }

  /** Lists the process from when it has opened its ports until it begins to stop. */
  follow(id: string, child: Child): void {
    void child.ready.then(
      async () => {
        this.serving.set(id, identifyProcess(child.pid));
        this.update();
        await child.stopping;
        this.serving.delete(id);
        this.update();
      },
      () => undefined,
    );
  }

  /** The owner's programs wait until this is called. */
  admitOwner(tokens: ListedTokens): void {
    this.tokens = tokens;
    if (this.options.access === 'open') this.withdraw();
    else this.update();
  }

  withdraw(): void {
    if (!this.isPublished) return;
    this.isPublished = false;
    try {
      rmSync(this.file, { force: true });
    } catch (error) {
      this.modules.note(`${this.problemOf(error)}: remove it`);
    }
  }

  private update(): void {
    if (!this.isPublished) return;
    try {
      this.write();
    } catch (error) {
      this.modules.note(`${this.problemOf(error)}, so your programs may not find the cluster until it is restarted`);
    }
  }

  private write(): void {
    const servers = this.processes.flatMap(({ role, id, address, httpAddress }) =>
      role === 'worker-agent' ? [] : [{ role, address, httpAddress, process: this.serving.get(id) }],
    );
    const cluster: LocalCluster = { host: hostname(), supervisor: this.supervisor, servers, ...this.tokens };
    writeAtomically(this.file, `${JSON.stringify(cluster, null, 2)}\n`);
  }

  private problemOf(error: unknown): string {
    return `the file for the cluster's token, ${this.file}, can't be written (${(error as NodeJS.ErrnoException).code})`;
  }
}

/** Hosts that share a home directory can each have a cluster on the same ports. The later one adds its name. */
function fileOf(folder: string, basePort: number): string {
  const usual = join(folder, `${basePort}.json`);
  const { host = hostname() } = readLocalCluster(usual) ?? {};
  return host === hostname() ? usual : join(folder, `${basePort}-${hostname()}.json`);
}
