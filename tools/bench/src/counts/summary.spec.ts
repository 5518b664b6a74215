import { brokenBounds } from '../report.js';
import type { CallSite } from './call-sites.js';
import { boundOf } from './recorded.js';
import { callsBy, summarize } from './summary.js';

function site(file: string, name: string, calls: number): CallSite {
  return { file, name, calls, isRuntime: file.startsWith('node:') };
}

describe('counts', () => {
  const apply = site('libs/jobs/src/apply.ts', 'apply', 100);
  const emit = site('node:events', 'emit', 50);
  const checkpoint = site('libs/jobs/src/pages.ts', 'write', 600);
  const rounds = [
    { sites: [apply, emit], allocatedBytes: 1_000, elapsedMs: 100 },
    { sites: [apply, emit, checkpoint], allocatedBytes: 9_000, elapsedMs: 100 },
    { sites: [apply, emit], allocatedBytes: 1_200, elapsedMs: 100 },
  ];

  it("own calls leave out the runtime's calls and a checkpoint in one round, and all calls include both", () => {
    const idle = { sites: [emit], allocatedBytes: 0, elapsedMs: 2_000 };
    const { ownCalls, allCalls, allocatedBytes } = summarize(rounds, idle, 10);

    expect(ownCalls).toBe(10);
    expect(allCalls).toBeCloseTo(35);
    expect(allocatedBytes).toBe(120);
  });

  it.each([1, 30])('own calls leave out the heartbeats of a round that takes %d s', (seconds) => {
    const heartbeats = (count: number) => site('libs/rpc/src/heartbeats.ts', 'send', 40 * count);
    const idle = { sites: [heartbeats(2)], allocatedBytes: 0, elapsedMs: 2_000 };
    const round = { sites: [apply, heartbeats(seconds)], allocatedBytes: 0, elapsedMs: 1_000 * seconds };

    expect(summarize([round], idle, 10).ownCalls).toBeCloseTo(10);
  });

  it('a listing by folder adds up the files of a folder, and the folders of an npm package', () => {
    const ofPackage = [
      site('node_modules/@grpc/grpc-js/build/call.js', 'start', 7),
      site('node_modules/@grpc/grpc-js/index.js', 'load', 1),
    ];

    expect(callsBy('folder', [...ofPackage, apply, emit, checkpoint])).toEqual([
      ['libs/jobs/src', 700],
      ['node:events', 50],
      ['node_modules/@grpc/grpc-js', 8],
    ]);
  });

  it('a count that is over 10 % above its recorded value fails the run, with the command that records it', () => {
    const scenario = 'lone job, worker';
    const problemsAt = (value: number) =>
      brokenBounds([
        { scenario, metric: 'own calls', unit: 'calls', value, ...boundOf({ [scenario]: 200 }, scenario) },
      ]);

    expect(problemsAt(220)).toEqual([]);
    expect(problemsAt(221)).toEqual([expect.stringContaining(scenario), expect.stringContaining('--record')]);
  });
});
