/** The time on the machine's monotonic clock. Unlike `performance.now()`, it is the same in every process. */
export function machineMs(): number {
  return Number(process.hrtime.bigint()) / 1e6;
}
