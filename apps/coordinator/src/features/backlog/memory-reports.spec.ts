import { VirtualClock } from '@synod/testkit';
import type { ProcessMemory } from '../../kernel/memory/process-memory.js';
import { MemoryReports } from './memory-reports.js';

const GIB = 2 ** 30;

describe('asking the other members for their memory', () => {
  it('a member is asked until it reports its memory, and again after its restart', async () => {
    const clock = new VirtualClock();
    const answers: Record<string, ProcessMemory | undefined> = {
      current: { memoryBytes: GIB, heapLimitBytes: 1 },
      late: undefined,
    };
    const learned: Record<string, ProcessMemory> = {};
    const streams: Record<string, object> = { current: {}, late: {} };
    const reports = new MemoryReports({
      limits: { learn: (id, memory) => (learned[id] = memory) },
      reachablePeers: () => [...Object.keys(answers), 'failing'],
      streamFrom: (id) => streams[id],
      ask: (id) => (id in answers ? Promise.resolve(answers[id]) : Promise.reject(new Error('no answer'))),
      clock,
      timers: clock,
    });
    const pass = async (ms: number) => {
      clock.advance(ms);
      await new Promise((resolve) => setImmediate(resolve));
    };
    reports.start();
    await pass(200);
    expect(learned).toEqual({ current: answers['current'] });
    answers['current'] = { memoryBytes: 2 * GIB, heapLimitBytes: 2 };
    answers['late'] = { memoryBytes: GIB, heapLimitBytes: 3 };
    await pass(2_000);
    expect(learned).toMatchObject({ current: { memoryBytes: GIB }, late: { memoryBytes: GIB } });
    streams['current'] = {};
    await pass(200);
    expect(learned['current']).toEqual(answers['current']);
  });
});
