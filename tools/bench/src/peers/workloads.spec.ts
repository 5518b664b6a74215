import type { JobLibrary } from './job-library.js';
import { Workloads } from './workloads.js';

/** A library that runs each job in a later turn of the event loop, and records what it was asked to do. */
class FakeLibrary implements JobLibrary {
  calls: (readonly object[])[] = [];
  unhandledWhenSettled: number[] = [];
  runsPerJob = 1;
  private unhandled = 0;

  readonly open: JobLibrary['open'] = (_place, handler) => {
    const addBatch = (payloads: readonly object[]): Promise<void> => {
      this.calls.push(payloads);
      this.unhandled += payloads.length;
      setImmediate(() => {
        this.unhandled -= payloads.length;
        for (let run = 0; run < payloads.length * this.runsPerJob; run++) void handler();
      });
      return Promise.resolve();
    };
    return Promise.resolve({
      add: (payload) => addBatch([payload]),
      addBatch,
      settled: () => {
        this.unhandledWhenSettled.push(this.unhandled);
        return Promise.resolve();
      },
      close: () => Promise.resolve(),
    });
  };
}

async function opened(): Promise<{ library: FakeLibrary; workloads: Workloads }> {
  const library = new FakeLibrary();
  const workloads = new Workloads(library, { addresses: [], packages: '' });
  await workloads.open();
  library.calls = [];
  library.unhandledWhenSettled = [];
  return { library, workloads };
}

describe('Workloads', () => {
  it('submits batches of 100 jobs, each with a payload of 200 bytes that no other job has', async () => {
    const { library, workloads } = await opened();

    const { jobs } = await workloads.batches(250);

    const payloads = library.calls.flat().map((payload) => JSON.stringify(payload));
    expect(jobs).toBe(250);
    expect(library.calls.map((call) => call.length)).toEqual([100, 100, 50]);
    expect(new Set(payloads).size).toBe(250);
    expect(new Set(payloads.map((payload) => payload.length))).toEqual(new Set([200]));
  });

  it('makes plain submissions from 64 callers, and asks whether they are recorded only after all have run', async () => {
    const { library, workloads } = await opened();

    const { jobs } = await workloads.plain(0);

    expect(jobs).toBe(64);
    expect(library.calls).toHaveLength(64);
    expect(library.unhandledWhenSettled).toEqual([0]);
  });

  it('fails if a library runs jobs twice', async () => {
    const { library, workloads } = await opened();
    library.runsPerJob = 2;

    await expect(workloads.batches(100)).rejects.toThrow('the handler ran');
  });
});
