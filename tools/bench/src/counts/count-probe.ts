// The benchmark preloads this program into a Node process, to count the function calls and the allocations of its main
// thread. Each connection to the probe's socket is answered with what was counted since the connection before.
import { Session } from 'node:inspector';
import type { Profiler } from 'node:inspector';
import { createServer } from 'node:net';
import { GCProfiler, getHeapStatistics } from 'node:v8';
import { isMainThread } from 'node:worker_threads';
import { DIRECTORY_VARIABLE, socketOf } from './probe-socket.js';
import type { FunctionCalls, ProbeReading } from './probe-socket.js';

/** Starts to count allocations. The returned function stops, and returns the bytes allocated on the JavaScript heap. */
function countAllocations(): () => number {
  const collections = new GCProfiler();
  collections.start();
  const usedAtStart = getHeapStatistics().used_heap_size;
  return () => {
    const growth = getHeapStatistics().used_heap_size - usedAtStart;
    const freed = collections
      .stop()
      .statistics.map(
        ({ beforeGC, afterGC }) => beforeGC.heapStatistics.usedHeapSize - afterGC.heapStatistics.usedHeapSize,
      );
    return freed.reduce((sum, bytes) => sum + bytes, growth);
  };
}

function calledFunctions({ url, functions }: Profiler.ScriptCoverage): FunctionCalls[] {
  return functions.flatMap(({ functionName, ranges: [whole] }) =>
    whole === undefined || whole.count === 0
      ? []
      : [{ url, name: functionName, offset: whole.startOffset, calls: whole.count }],
  );
}

function startProbe(directory: string): void {
  const session = new Session();
  session.connect();
  session.post('Profiler.enable');
  // V8 doesn't optimize code while it counts calls, so no count depends on what it would have inlined by then.
  session.post('Profiler.startPreciseCoverage', { callCount: true, detailed: false });
  let stopCounting = countAllocations();
  let readAtMs = performance.now();

  const server = createServer((socket) => {
    const allocatedBytes = stopCounting();
    const elapsedMs = performance.now() - readAtMs;
    readAtMs += elapsedMs;
    session.post('Profiler.takePreciseCoverage', (error, coverage) => {
      if (error) throw error;
      const scripts = coverage.result.filter(({ url }) => !url.endsWith('count-probe.cjs'));
      socket.end(
        JSON.stringify({
          functions: scripts.flatMap(calledFunctions),
          allocatedBytes,
          elapsedMs,
        } satisfies ProbeReading),
      );
    });
    stopCounting = countAllocations();
  });
  server.listen(socketOf(directory, process.pid)).unref();
}

/**
 * The code cache wraps a bundle in a function, which would shift the offsets that V8 reports. A program's launcher
 * doesn't use that cache while source maps are enabled.
 */
function skipCodeCache(): void {
  process.setSourceMapsEnabled(true);
  setImmediate(() => process.setSourceMapsEnabled(false));
}

if (isMainThread) {
  skipCodeCache();
  startProbe(process.env[DIRECTORY_VARIABLE] ?? '');
}
