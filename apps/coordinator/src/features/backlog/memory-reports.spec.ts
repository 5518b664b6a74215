import { VirtualClock } from '@synod/testkit';
import type { ProcessMemory } from '../../kernel/memory/process-memory.js';
import { MemoryReports } from './memory-reports.js';

const GIB = 2 ** 30;

describe('asking the other members for their memory', () => {
  it('limits an older member by its memory alone, learns nothing from a silent one, and asks again after a restart', async () => {
    const clock = new VirtualClock();
    const answers: Record<string, Partial<ProcessMemory>> = {
      current: { memoryBytes: GIB, heapLimitBytes: 1 },
      older: { memoryBytes: GIB },
      oldest: {},
    };
    const learned: Record<string, ProcessMemory> = {};
    const streams: Record<string, object> = { current: {}, older: {}, oldest: {} };
    const reports = new MemoryReports({
      limits: { learn: (id, memory) => (learned[id] = memory) },
      reachablePeers: () => [...Object.keys(answers), 'failing'],
      streamFrom: (id) => streams[id],
      ask: (id) => (answers[id] ? Promise.resolve(answers[id]) : Promise.reject(new Error('no answer'))),
      clock,
      timers: clock,
    });
    const pass = async (ms: number) => {
      clock.advance(ms);
      await new Promise((resolve) => setImmediate(resolve));
    };
    reports.start();
    await pass(200);
    expect(learned).toEqual({ current: answers['current'], older: { memoryBytes: GIB, heapLimitBytes: GIB } });
    answers['current'] = { memoryBytes: 2 * GIB, heapLimitBytes: 2 };
    answers['oldest'] = { memoryBytes: GIB };
    await pass(2_000);
    expect(learned).toMatchObject({ current: { memoryBytes: GIB }, oldest: { memoryBytes: GIB } });
    streams['current'] = {};
    await pass(200);
    expect(learned['current']).toEqual(answers['current']);
  });
});
