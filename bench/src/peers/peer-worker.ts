import { LIBRARIES } from './libraries.js';
import type { LibraryName } from './libraries.js';

/**
 * A worker process for a third-party job library that the benchmarks compare Synod with. Usage: `node peer-worker.cjs
 * LIBRARY ADDRESS PACKAGES`. The process prints 0 when it is ready. After that, it prints the total number of finished
 * jobs whenever that number grows.
 */
async function main(): Promise<void> {
  const [library = '', address = '', packages = ''] = process.argv.slice(2);
  let ended = 0;
  let isReportScheduled = false;
  const report = (): void => {
    isReportScheduled = false;
    process.stdout.write(`${String(ended)}\n`);
  };
  await LIBRARIES[library as LibraryName].serve({ address, packages }, (jobs) => {
    ended += jobs;
    if (!isReportScheduled) setImmediate(report);
    isReportScheduled = true;
  });
  report();
}

void main();
