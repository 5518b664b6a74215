import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { TypedError } from '@synod/base';
import type { CancelTimer, Timers } from '@synod/base';
import type { BackupStore } from './backup-store.js';

/**
 * What `sh` runs, with the command as $1. All of it is one process group.
 *
 * - A watcher reads from pipe 3, whose other end this coordinator has. When that closes, because the coordinator has died, it kills the group: no
 *   upload is left behind.
 * - SIGTERM is for the command alone: the shell waits until that has ended.
 * - A command that ends well without having read everything has stored nothing of use, as `restic backup` without `--stdin` would.
 */
const SCRIPT = `
trap : TERM
(trap '' TERM; read -r _ <&3; kill -s KILL 0) >/dev/null 2>&1 &
/bin/sh -c "$1" 3<&-
status=$?
if [ "$status" -eq 0 ] && [ "$(dd bs=1 count=1 2>/dev/null | wc -c)" -ne 0 ]; then
  echo 'it did not read all of its standard input, where the backup is' >&2
  status=1
fi
exit "$status"
`;

/** Between SIGTERM and SIGKILL. When the lead changes, the next leader begins 5 s later: two commands never run at once. */
const KILL_GRACE_MS = 2_000;
/** Something that has left the process group may keep its standard error open; nobody waits longer for that. */
const CLOSE_TIMEOUT_MS = 500;
/** What is kept of its standard error, to say why it failed. */
const STDERR_TAIL_CHARACTERS = 1_000;

export class BackupCommandError extends TypedError<{
  readonly code: 'backupCommandFailed';
  /** Its exit status, or the signal that ended it. */
  readonly ending: number | string;
}> {}

/** Backups go into the standard input of a command, which stores them, and deletes old ones, as it likes. */
export class BackupCommand implements BackupStore {
  constructor(
    private readonly command: string,
    private readonly timers: Timers,
  ) {}

  newest(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  needsCopy(): Promise<boolean> {
    return Promise.resolve(false);
  }

  read(): Promise<undefined> {
    return Promise.resolve(undefined);
  }

  async store(name: string, chunks: AsyncIterable<Uint8Array>, signal: AbortSignal): Promise<number> {
    signal.throwIfAborted();
    // Who stores a backup needn't be able to read it.
    const { SYNOD_BACKUP_KEY: _key, SYNOD_BACKUP_KEY_FILE: _file, ...env } = process.env;
    const child = spawn('/bin/sh', ['-c', SCRIPT, 'sh', this.command], {
      detached: true,
      env: { ...env, SYNOD_BACKUP_NAME: name },
      stdio: ['pipe', 'ignore', 'pipe', 'pipe'],
    });
    let cancelKill: CancelTimer = () => undefined;
    const end = (): void => {
      signalGroup(child, 'SIGTERM');
      cancelKill = this.timers.after(KILL_GRACE_MS, () => signalGroup(child, 'SIGKILL'));
    };
    signal.addEventListener('abort', end);
    try {
      const [size] = await Promise.all([feed(child, chunks), this.waitForExit(child)]);
      return size;
    } catch (error) {
      throw signal.aborted ? signal.reason : error;
    } finally {
      signal.removeEventListener('abort', end);
      cancelKill();
    }
  }

  /** Resolves when the command has ended well and nothing of it is left. */
  private async waitForExit(child: ChildProcess): Promise<void> {
    let stderrTail = '';
    child.stderr
      ?.setEncoding('utf8')
      .on('data', (text: string) => (stderrTail = (stderrTail + text).slice(-STDERR_TAIL_CHARACTERS)));
    const closed = once(child, 'close');
    closed.catch(() => undefined);
    await once(child, 'exit');
    signalGroup(child, 'SIGKILL');
    await Promise.race([closed, new Promise<void>((resolve) => void this.timers.after(CLOSE_TIMEOUT_MS, resolve))]);
    const ending = child.signalCode ?? child.exitCode ?? 0;
    if (ending === 0) return;
    const how = typeof ending === 'number' ? `with status ${ending}` : `by ${ending}`;
    const why = stderrTail.trim() === '' ? '' : `: ${stderrTail.trim()}`;
    throw new BackupCommandError({ code: 'backupCommandFailed', ending }, `the command ended ${how}${why}`);
  }
}

/** Gives the size of all parts. What the command makes of them its end says. */
async function feed(child: ChildProcess, chunks: AsyncIterable<Uint8Array>): Promise<number> {
  const { stdin } = child;
  if (stdin === null) return 0;
  const closed = new Promise<void>((resolve) => stdin.once('close', resolve));
  stdin.on('error', () => undefined);
  let size = 0;
  try {
    for await (const chunk of chunks) {
      if (!stdin.write(chunk)) await Promise.race([new Promise((resolve) => stdin.once('drain', resolve)), closed]);
      if (stdin.destroyed) return size;
      size += chunk.length;
    }
  } catch (error) {
    // An end of its input would tell the command that the backup is whole.
    signalGroup(child, 'SIGKILL');
    throw error;
  }
  stdin.end();
  return size;
}

function signalGroup({ pid }: ChildProcess, signal: NodeJS.Signals): void {
  if (pid === undefined) return;
  try {
    process.kill(-pid, signal);
  } catch {
    // It has ended.
  }
}
