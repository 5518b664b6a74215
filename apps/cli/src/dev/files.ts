import { randomBytes } from 'node:crypto';
import { existsSync, readFileSync, renameSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { restrictDirectory } from '@synod/config';
import { processLookup } from '@synod/observability';
import { CliError } from '../errors/failure.js';
import { newSecretsKey, SECRETS_KEY_FILE } from '../setup/secrets-key.js';
import { KEY_FILE, type DevOptions, type DevRole } from './plan.js';

/** The entry for one process in `DIR/cluster.json`. */
export interface ListedProcess {
  readonly role: DevRole;
  readonly id: string;
  readonly pid: number;
  readonly address: string;
}

interface Listed {
  readonly processes: readonly ListedProcess[];
  /** The owner's token, which lasts across restarts. Undefined if the cluster has never required tokens. */
  readonly adminToken: string | undefined;
}

/** What `synod dev` puts into its directory, which may hold the user's own files too. */
const OWN_ENTRIES = [
  '.gitignore',
  KEY_FILE,
  SECRETS_KEY_FILE,
  'cluster.json',
  'dev.json',
  'dev.lock',
  'logs/',
  'values/',
  'c[1-9]/',
  'w[1-9]*/',
];
/** A log larger than this is rotated at the next start, so each process has at most two log files. */
const MAX_LOG_BYTES = 16 * 1024 * 1024;

/**
 * Manages the files in the data directory of a development cluster: the lock file, the list of processes, the cluster's
 * keys and the logs.
 */
export class DevFiles {
  private readonly lockFile: string;
  private readonly listFile: string;
  private readonly shapeFile: string;

  constructor(readonly directory: string) {
    this.lockFile = join(directory, 'dev.lock');
    this.listFile = join(directory, 'cluster.json');
    this.shapeFile = join(directory, 'dev.json');
    try {
      // Make the directories private to this user. A failure is ignored, because each coordinator and agent also makes
      // its own data directory private.
      restrictDirectory(directory);
      restrictDirectory(join(directory, 'logs'));
    } catch (error) {
      const why = (error as NodeJS.ErrnoException).code ?? String(error);
      throw new CliError('fileUnreadable', `${directory} can't be made or written to (${why}); choose another --data`);
    }
  }

  /** Locks the directory. @throws CliError `directoryInUse` if another `synod dev` holds the lock */
  lock(): void {
    for (let attempt = 0; ; attempt += 1) {
      try {
        writeFileSync(this.lockFile, `${process.pid}\n`, { flag: 'wx' });
        return;
      } catch (error) {
        if ((error as NodeJS.ErrnoException).code !== 'EEXIST' || attempt > 0) throw error;
        const holder = Number(readFileSync(this.lockFile, 'utf8'));
        if (holder !== process.pid && isOurs(holder))
          throw new CliError(
            'directoryInUse',
            `${this.directory} is in use by another synod dev (pid ${holder}); stop that one, or choose another --data`,
          );
        // The process that created the lock file is no longer running, so remove the file.
        rmSync(this.lockFile, { force: true });
      }
    }
  }

  unlock(): void {
    rmSync(this.lockFile, { force: true });
  }

  /** Returns the processes that are still running because an earlier `synod dev` was killed before it stopped them. */
  leftovers(): readonly ListedProcess[] {
    return this.listed().processes.filter(({ pid }) => isOurs(pid));
  }

  listed(): Listed {
    try {
      const { processes, adminToken } = JSON.parse(readFileSync(this.listFile, 'utf8')) as Listed;
      return { processes: Array.isArray(processes) ? processes : [], adminToken };
    } catch {
      return { processes: [], adminToken: undefined };
    }
  }

  /** Keeps the directory's keys and its token out of git, and out of a folder that is sent with a job. */
  ensureIgnored(): void {
    const file = join(this.directory, '.gitignore');
    if (!existsSync(file)) writeFileSync(file, OWN_ENTRIES.map((name) => `/${name}\n`).join(''));
  }

  /** Creates the cluster key and the key for named secrets, and keeps those that exist. */
  ensureKeys({ access }: DevOptions): void {
    const clusterKey = join(this.directory, KEY_FILE);
    // Before the owner has a token, the key may have gone to another user's server on one of the cluster's ports.
    const isExposed = access === 'tokens' && this.listed().adminToken === undefined;
    if (isExposed || !existsSync(clusterKey)) writeAtomically(clusterKey, `${randomBytes(32).toString('base64')}\n`);
    const secretsKey = join(this.directory, SECRETS_KEY_FILE);
    if (!existsSync(secretsKey)) writeAtomically(secretsKey, newSecretsKey(), { flush: true });
  }

  /**
   * Writes the list of running processes to `cluster.json`. The file is replaced atomically, so a reader sees either
   * the old list or the new one.
   */
  list(processes: readonly ListedProcess[], adminToken = this.listed().adminToken): void {
    writeAtomically(this.listFile, `${JSON.stringify({ processes, adminToken }, null, 2)}\n`);
  }

  /**
   * Checks that the number of coordinators and the base port match those the directory was created with. @throws
   * CliError `directoryDiffers`
   */
  checkShape({ coordinators, basePort }: DevOptions): void {
    if (!existsSync(this.shapeFile)) return;
    const recorded = JSON.parse(readFileSync(this.shapeFile, 'utf8')) as Pick<DevOptions, 'coordinators' | 'basePort'>;
    if (recorded.coordinators === coordinators && recorded.basePort === basePort) return;
    throw new CliError(
      'directoryDiffers',
      `${this.directory} holds a cluster of --coordinators ${recorded.coordinators} --base-port ${recorded.basePort}; ` +
        'start it with these, choose another --data, or remove the directory',
    );
  }

  /** Records the number of coordinators and the base port, which later starts must match. */
  recordShape({ coordinators, basePort }: DevOptions): void {
    writeAtomically(this.shapeFile, `${JSON.stringify({ coordinators, basePort })}\n`);
  }

  /** Returns the path of a process's log file, rotating the file first if it is too large. */
  logFile(id: string): string {
    const file = join(this.directory, 'logs', `${id}.log`);
    if (existsSync(file) && statSync(file).size > MAX_LOG_BYTES) renameSync(file, `${file}.1`);
    return file;
  }
}

export function writeAtomically(file: string, text: string, { flush = false } = {}): void {
  const fresh = `${file}.${process.pid}.new`;
  writeFileSync(fresh, text, { mode: 0o600, flush });
  renameSync(fresh, file);
}

/** Whether the pid is alive and looks like a Synod process. The command line is checked because pids are reused. */
function isOurs(pid: number): boolean {
  if (!Number.isInteger(pid) || pid <= 0) return false;
  try {
    process.kill(pid, 0);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
  const commandLine = processLookup.commandLine(pid);
  return commandLine !== undefined && /main\.cjs|synod/.test(commandLine);
}
