import { execFileSync, spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, constants, mkdtempSync, openSync, rmSync } from 'node:fs';
import { Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { buildSync } from 'esbuild';

const LINES = 600;

/** Logs more than the queue holds, says so on stdout, and then ends in the way that its argument names. */
const PROGRAM = `
import { spawnSync } from 'node:child_process';
import { createLogger, killSelf, standardOutput } from './index.ts';
const logger = createLogger({ name: 'demo' });
// Starting a child that shares stderr makes that descriptor blocking again.
spawnSync('true', { stdio: 'inherit' });
for (let line = 0; line < ${LINES}; line += 1) logger.info({ line }, 'x'.repeat(10_000));
standardOutput().write('logged\\n');
if (process.argv[2] === 'exit') process.exit(3);
if (process.argv[2] === 'kill') killSelf();
setInterval(() => {}, 1_000);
`;

const folder = mkdtempSync(join(tmpdir(), 'standard-streams-'));
const program = join(folder, 'program.cjs');
const started: { child: ChildProcess; openReader: () => Readable }[] = [];

beforeAll(() => {
  const stdin = { contents: PROGRAM, resolveDir: __dirname, loader: 'ts' } as const;
  buildSync({ stdin, outfile: program, bundle: true, platform: 'node', format: 'cjs' });
});
afterAll(() => {
  for (const { child, openReader } of started) {
    child.kill('SIGKILL');
    openReader().destroy();
  }
  rmSync(folder, { recursive: true });
});

/** Node connects a child's streams with sockets, as journald does. Nobody reads before `openReader` is called. */
function startOnSocket(ending: string) {
  const child = spawn(process.execPath, [program, ending], { stdio: ['ignore', 'pipe', 'pipe'] });
  return { child, openReader: () => child.stderr };
}

function startOnPipe(ending: string) {
  const fifo = join(folder, ending);
  execFileSync('mkfifo', [fifo]);
  const readFd = openSync(fifo, constants.O_RDONLY | constants.O_NONBLOCK);
  const writeFd = openSync(fifo, 'w');
  const child = spawn(process.execPath, [program, ending], { stdio: ['ignore', 'pipe', writeFd] });
  closeSync(writeFd);
  let reader: Socket | undefined;
  return { child, openReader: () => (reader ??= new Socket({ fd: readFd, writable: false })) };
}

describe.each([
  ['socket', startOnSocket],
  ['pipe', startOnPipe],
])('with stderr on a %s that nobody reads', (_kind, start) => {
  it('a process goes on, and a late reader gets whole lines that account for every line logged', async () => {
    const running = start('stay');
    started.push(running);
    await once(running.child.stdout as Readable, 'data');
    let nextLine = 0;
    let dropped = 0;
    for await (const text of createInterface({ input: running.openReader() })) {
      const { line, droppedLines = 0 } = JSON.parse(text) as { line?: number; droppedLines?: number };
      if (droppedLines === 0) expect(line).toBe(nextLine);
      nextLine += Math.max(1, droppedLines);
      dropped += droppedLines;
      if (nextLine >= LINES) break;
    }
    expect(nextLine).toBe(LINES);
    expect(dropped).toBeGreaterThan(0);
  });

  it('a normal exit and a fatal exit both end the process', async () => {
    const running = [start('exit'), start('kill')];
    started.push(...running);
    expect(await Promise.all(running.map(({ child }) => once(child, 'exit')))).toEqual([
      [3, null],
      [null, 'SIGKILL'],
    ]);
  });
});
