import { existsSync, mkdtempSync, readFileSync, rmSync, watch } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { VirtualClock } from '@synod/testkit';
import { BackupCommand } from './backup-command.js';

const PART = Buffer.alloc(100_000, 'backup ');

describe('a command that takes backups', () => {
  let directory = '';
  const time = new VirtualClock();
  const breakOff = () => new AbortController();

  beforeEach(() => (directory = mkdtempSync(join(tmpdir(), 'synod-backups-'))));
  afterEach(() => rmSync(directory, { recursive: true }));

  const file = (name: string): string => join(directory, name);
  const run = (command: string, chunks = parted(PART, PART), signal = breakOff().signal) =>
    new BackupCommand(`cd ${directory}; ${command}`, time).store('NAME', chunks, signal);

  /** Resolves when the command has written its process id into the file. */
  const pidIn = (name: string): Promise<number> =>
    new Promise((resolve) => {
      const watcher = watch(directory, look);
      function look(): void {
        const text = existsSync(file(name)) ? readFileSync(file(name), 'utf8') : '';
        if (!text.endsWith('\n')) return;
        watcher.close();
        resolve(Number(text));
      }
      look();
    });

  it('has all of it on its standard input, and its name, but not the passphrase', async () => {
    process.env['SYNOD_BACKUP_KEY'] = 'a passphrase';
    try {
      await expect(run('cat > "$SYNOD_BACKUP_NAME"; echo "$SYNOD_BACKUP_KEY" > key')).resolves.toBe(2 * PART.length);
    } finally {
      delete process.env['SYNOD_BACKUP_KEY'];
    }
    expect(readFileSync(file('NAME'))).toEqual(Buffer.concat([PART, PART]));
    expect(readFileSync(file('key'), 'utf8')).toBe('\n');
  });

  it.each([
    ['fails', 'cat > /dev/null; echo the store is closed >&2; exit 3', /ended with status 3: the store is closed$/],
    ['fails before it reads', 'exit 3', /ended with status 3$/],
    ['is not there', 'no-such-program', /ended with status 127: .*not found/],
    ['reads nothing, and is content', 'true', /did not read all of its standard input/],
    ['reads the beginning, and is content', 'head -c 10 > /dev/null', /did not read all of its standard input/],
  ])('one that %s has failed', async (_what, command, message) => {
    await expect(run(command)).rejects.toThrow(message);
  });

  it('one that reads nothing of a small backup has failed, too', async () => {
    await expect(run('true', parted(Buffer.from('small')))).rejects.toThrow(/did not read all/);
  });

  it('one that hangs is ended when its time is over, though it ignores SIGTERM, with all that it started', async () => {
    const { signal, abort } = abortable();
    const running = run(
      `trap '' TERM; (trap '' TERM; while :; do sleep 1; done) & echo $! > pid; wait`,
      parted(PART),
      signal,
    );
    running.catch(() => undefined);
    const pid = await pidIn('pid');
    abort(new Error('its time is over'));
    // The grace between SIGTERM and SIGKILL.
    time.advance(2_000);
    await expect(running).rejects.toThrow('its time is over');
    await ended(pid);
  });

  it('what it leaves running when it ends well is ended', async () => {
    await run('sleep 600 & echo $! > pid; cat > /dev/null');
    await ended(await pidIn('pid'));
  });

  it('a source that breaks off is never taken for a whole backup', async () => {
    async function* broken(): AsyncGenerator<Buffer> {
      yield PART;
      throw new Error('no leader');
    }
    await expect(run('cat > /dev/null && touch stored', broken())).rejects.toThrow('no leader');
    expect(existsSync(file('stored'))).toBe(false);
  });
});

async function* parted(...chunks: readonly Buffer[]): AsyncGenerator<Buffer> {
  yield* chunks;
}

function abortable(): { readonly signal: AbortSignal; readonly abort: (reason: Error) => void } {
  const controller = new AbortController();
  return { signal: controller.signal, abort: (reason) => controller.abort(reason) };
}

/** Resolves soon after the process was killed, and else never. */
async function ended(pid: number): Promise<void> {
  while (isRunning(pid)) await new Promise((resolve) => setImmediate(resolve));
}

/** A process that was killed, and that nobody has waited for yet, doesn't run. */
function isRunning(pid: number): boolean {
  try {
    process.kill(pid, 0);
    return !/^State:\s+Z/m.test(readFileSync(`/proc/${pid}/status`, 'utf8'));
  } catch {
    return false;
  }
}
