// The benchmark preloads this program into a coordinator. On SIGUSR2 it collects all garbage, and writes the bytes that
// the JavaScript heap still uses to a file.
import { writeFileSync } from 'node:fs';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';

process.on('SIGUSR2', () => {
  setFlagsFromString('--expose-gc');
  runInNewContext('gc()');
  writeFileSync(process.env['SYNOD_BENCH_HEAP_FILE'] as string, String(process.memoryUsage().heapUsed));
});
