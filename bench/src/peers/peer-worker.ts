import { LIBRARIES } from './libraries.js';
import type { LibraryName } from './libraries.js';

/**
 * A worker process for another job library. Usage: `node peer-worker.cjs LIBRARY ADDRESS PACKAGES`. It prints 0 when it
 * is ready, and then the total of finished jobs whenever that grows.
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
