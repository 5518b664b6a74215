import type { Place } from './job-library.js';

/** An object whose methods another process can call. `size` is the argument of the methods that take one. */
export type Methods<W> = Record<keyof W, (size: number) => Promise<unknown>>;

export interface WorkloadRequest<W> {
  readonly method: keyof W;
  readonly size: number;
}

/**
 * The child's side of a `WorkloadProcess`. Its arguments are the name of a job library, and the place as JSON. It
 * answers each request of its parent with `{ result }`, and exits if a request fails.
 */
export function serveWorkloads<W extends Methods<W>>(create: (library: string, place: Place) => W): void {
  const [library = '', place = ''] = process.argv.slice(2);
  const workloads = create(library, JSON.parse(place) as Place);
  const answer = async ({ method, size }: WorkloadRequest<W>): Promise<void> => {
    const result = await workloads[method](size);
    process.send?.({ result });
  };
  process.on('message', (request: WorkloadRequest<W>) => void answer(request));
  process.once('disconnect', () => process.exit());
}
