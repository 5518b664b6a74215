import { spawn } from 'node:child_process';
import type { ChildProcessWithoutNullStreams } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { createInterface } from 'node:readline';

/**
 * A test run that leaves behind two processes that are hard to find. One is an orphan in its own session, and ignores
 * SIGTERM. The other is a stopped child with an empty environment. Both hold the run's stdout open.
 */
const RUN = `
  const { spawn } = require('node:child_process');
  const { startReaper } = require(${JSON.stringify(join(__dirname, '../test/reaper.cjs'))});
  const killLeftovers = startReaper();
  const script = '(trap "" TERM; sleep 3600 &); env -i sleep 3600 & kill -STOP $!; echo started; wait';
  spawn('sh', ['-c', script], { detached: true, stdio: ['ignore', 'inherit', 'inherit'] });
  process.stdin.resume().once('end', killLeftovers);`;

async function startRun(): Promise<ChildProcessWithoutNullStreams> {
  const run = spawn(process.execPath, ['-e', RUN]);
  await once(createInterface({ input: run.stdout }), 'line');
  return run;
}

// A child's `close` event comes only when every process that holds its stdout has ended.
describe('the processes of a test run', () => {
  it('are killed when the run ends', async () => {
    const run = await startRun();
    run.stdin.end();
    expect(await once(run, 'close')).toEqual([0, null]);
  });

  it.each(['SIGINT', 'SIGTERM', 'SIGKILL'] as const)('are killed when the run is interrupted by %s', async (signal) => {
    const run = await startRun();
    run.kill(signal);
    expect(await once(run, 'close')).toEqual([null, signal]);
  });
});
