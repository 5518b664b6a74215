import type { Place } from './job-library.js';
import { LIBRARIES } from './libraries.js';
import type { LibraryName } from './libraries.js';
import { Workloads } from './workloads.js';

/** A call of a method of `Workloads`. `size` is the argument of the methods that take one. */
export interface WorkloadRequest {
  readonly method: keyof Workloads;
  readonly size: number;
}

/**
 * The process that holds one job library's producer and worker. Usage: `node workloads.cjs LIBRARY PLACE`, with the
 * place as JSON. It answers each request of its parent with `{ result }`, and exits if a request fails.
 */
function main(): void {
  const [library = '', place = ''] = process.argv.slice(2);
  const workloads = new Workloads(LIBRARIES[library as LibraryName], JSON.parse(place) as Place);
  const answer = async ({ method, size }: WorkloadRequest): Promise<void> => {
    const result = await workloads[method](size);
    process.send?.({ result });
  };
  process.on('message', (request: WorkloadRequest) => void answer(request));
  process.once('disconnect', () => process.exit());
}

main();
