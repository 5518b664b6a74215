import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { sleep, TypedError } from '@synod/base';
import type { CancelTimer, Timers } from '@synod/base';
import type { BackupStore } from './backup-store.js';

/**
 * The wrapper script for the backup command, which is passed as $1. Everything runs in one process group.
 *
 * - A watcher reads from pipe 3, which this coordinator holds open. If the coordinator dies, the pipe closes and the
 *   watcher kills the group, so no upload is left running.
 * - Only the command reacts to SIGTERM. The wrapper waits for the command to exit.
 * - A command that exits with 0 without reading all its input has failed, because it can't have stored the backup.
 *   `restic backup` without `--stdin` is an example.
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

/**
 * How long a backup command has to exit after SIGTERM before it gets SIGKILL. This must stay below the 5 s that a new
 * leader waits before its first backup, so that the old and the new leader's commands never overlap.
 */
const KILL_GRACE_MS = 2_000;
/**
 * How long to wait for the backup command's stderr to close after the command exits. The wait needs a limit, because a
 * process that has left the command's process group isn't killed with the group, and could keep stderr open forever.
 */
const CLOSE_TIMEOUT_MS = 500;
/** How much of the command's stderr is kept for the error message. */
const STDERR_TAIL_CHARACTERS = 1_000;

export class BackupCommandError extends TypedError<{
  readonly code: 'backupCommandFailed';
  /** The command's exit status, or the signal that killed it. */
  readonly ending: number | string;
}> {}

/** Pipes each backup into a shell command. The command is responsible for storing it and deleting old backups. */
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
    // Keep the backup's encryption passphrase out of the command's environment. Storing a backup doesn't need it.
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

  /** Waits for the command to exit and kills any processes that it left running. Rejects if the command failed. */
  private async waitForExit(child: ChildProcess): Promise<void> {
    let stderrTail = '';
    child.stderr
      ?.setEncoding('utf8')
      .on('data', (text: string) => (stderrTail = (stderrTail + text).slice(-STDERR_TAIL_CHARACTERS)));
    const closed = once(child, 'close');
    closed.catch(() => undefined);
    await once(child, 'exit');
    signalGroup(child, 'SIGKILL');
    await Promise.race([closed, sleep(this.timers, CLOSE_TIMEOUT_MS)]);
    const ending = child.signalCode ?? child.exitCode ?? 0;
    if (ending === 0) return;
    const how = typeof ending === 'number' ? `with status ${ending}` : `by ${ending}`;
    const why = stderrTail.trim() === '' ? '' : `: ${stderrTail.trim()}`;
    throw new BackupCommandError({ code: 'backupCommandFailed', ending }, `the command ended ${how}${why}`);
  }
}

/**
 * Writes the chunks of a backup to the command's stdin, and returns the byte count. Success here doesn't mean that the
 * backup was stored: the caller must also check the command's exit status.
 */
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
    // Kill the command instead of closing stdin, which would look like the end of a complete backup.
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
    // Ignore the error: it means that the process group has already exited.
  }
}
