import { existsSync, mkdtempSync, readFileSync, rmSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VirtualClock } from '@synod/testkit';
import { BackupCommand } from './backup-command.js';

const CHUNK = Buffer.alloc(100_000, 'backup ');

describe('a backup command', () => {
  let directory = '';
  const time = new VirtualClock();
  const newController = () => new AbortController();

  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'synod-backups-'))));
  afterEach(() => rmSync(directory, { recursive: true }));

  const file = (name: string): string => join(directory, name);
  const run = (command: string, chunks = streamOf(CHUNK, CHUNK), signal = newController().signal) =>
    new BackupCommand(`cd ${directory}; ${command}`, time).store('NAME', chunks, signal);

  /** Resolves when the command has written its process id into the file. */
  const pidIn = (name: string): Promise<number> =>
    new Promise((resolve) => {
      const watcher = watch(directory, check);
      function check(): void {
        const text = existsSync(file(name)) ? readFileSync(file(name), 'utf8') : '';
        if (!text.endsWith('\n')) return;
        watcher.close();
        resolve(Number(text));
      }
      check();
    });

  it('receives the backup on stdin and its name in the environment, but not the passphrase', async () => {
    process.env['SYNOD_BACKUP_KEY'] = 'a passphrase';
    try {
      await expect(run('cat > "$SYNOD_BACKUP_NAME"; echo "$SYNOD_BACKUP_KEY" > key')).resolves.toBe(2 * CHUNK.length);
    } finally {
      delete process.env['SYNOD_BACKUP_KEY'];
    }
    expect(readFileSync(file('NAME'))).toEqual(Buffer.concat([CHUNK, CHUNK]));
    expect(readFileSync(file('key'), 'utf8')).toBe('\n');
  });

  it.each([
    ['fails', 'cat > /dev/null; echo the store is closed >&2; exit 3', /ended with status 3: the store is closed$/],
    ['fails before it reads', 'exit 3', /ended with status 3$/],
    ['is not there', 'no-such-program', /ended with status 127: .*not found/],
    ['reads nothing, and exits with 0', 'true', /did not read all of its standard input/],
    ['reads the beginning, and exits with 0', 'head -c 10 > /dev/null', /did not read all of its standard input/],
  ])('the backup fails if the command %s', async (_what, command, message) => {
    await expect(run(command)).rejects.toThrow(message);
  });

  it('a small backup also fails if the command reads nothing', async () => {
    await expect(run('true', streamOf(Buffer.from('small')))).rejects.toThrow(/did not read all/);
  });

  it('is killed with all its children on abort, even if it ignores SIGTERM', async () => {
    const { signal, abort } = abortable();
    const running = run(
      `trap '' TERM; (trap '' TERM; while :; do sleep 1; done) & echo $! > pid; wait`,
      streamOf(CHUNK),
      signal,
    );
    running.catch(() => undefined);
    const pid = await pidIn('pid');
    abort(new Error('its time is over'));
    // Skip the grace period between SIGTERM and SIGKILL.
    time.advance(2_000);
    await expect(running).rejects.toThrow('its time is over');
    await ended(pid);
  });

  it('has its leftover processes killed after it succeeds', async () => {
    await run('sleep 600 & echo $! > pid; cat > /dev/null');
    await ended(await pidIn('pid'));
  });

  it('never mistakes a failed source for a complete backup', async () => {
    async function* broken(): AsyncGenerator<Buffer> {
      yield CHUNK;
      throw new Error('no leader');
    }
    await expect(run('cat > /dev/null && touch stored', broken())).rejects.toThrow('no leader');
    expect(existsSync(file('stored'))).toBe(false);
  });
});

async function* streamOf(...chunks: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* chunks;
}

function abortable(): { readonly signal: AbortSignal; readonly abort: (reason: Error) => void } {
  const controller = new AbortController();
  return { signal: controller.signal, abort: (reason) => controller.abort(reason) };
}

/** Resolves once the process has exited. */
async function ended(pid: number): Promise<void> {
  while (isRunning(pid)) await new Promise((resolve) => setImmediate(resolve));
}

/** Whether the process is running. A zombie process counts as not running. */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
