import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { Bench, order } from '../bench.spec-support.js';
import { outputOf } from '../guard.spec-support.js';
import { cleanUp, eventually, temporaryFolder } from '../../shared/platform/process.spec-support.js';

afterAll(cleanUp);

test.each<[string, string, (bench: Bench) => void]>([
  ['failed', 'out of memory', (bench) => bench.exit(0, null)],
  ['failed', 'ended by SIGKILL; out of memory', (bench) => bench.exit(null, 'SIGKILL')],
  ['timedOut', 'it ran longer than 77 ms; out of memory', (bench) => bench.lastTimers.get(77)?.()],
])(
  'after a kill for lack of memory, whatever the exit status, a command ends as %s, and its message and log say: %s',
  async (outcome, message, finish) => {
    const data = temporaryFolder();
    mkdirSync(join(data, 'attempts', order.key), { recursive: true });
    let note: string | undefined = 'out of memory';
    const bench = new Bench(data, {
      path: '/nowhere',
      memoryKill: () => note,
      kill: () => undefined,
      end: async () => (note = undefined),
      release: () => (note = undefined),
    });
    await bench.start(bench.nowMs, { timeoutMs: 77 });
    finish(bench);
    expect(await eventually('the attempt ends', () => bench.ending)).toMatchObject({ outcome, message });
    expect(outputOf(data, order, 'stderr')).toBe('synod: out of memory\n');
  },
);
