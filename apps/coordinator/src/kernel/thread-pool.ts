/**
 * Runs work that waits for Node's thread pool, such as unpacking an archive. A real coordinator just calls `work`. The
 * simulator stops its clock meanwhile, because otherwise the speed of the machine would decide what happens next.
 */
export type OnThreadPool = <Result>(work: () => Promise<Result>) => Promise<Result>;

export const runDirectly: OnThreadPool = (work) => work();
