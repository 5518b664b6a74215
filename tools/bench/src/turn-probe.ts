// The benchmark preloads this program into each coordinator. It appends the CPU time of every long turn of the event
// loop to a file, in milliseconds. Unlike elapsed time, CPU time doesn't grow when other processes keep the machine busy.
import { appendFileSync, openSync, readSync } from 'node:fs';

/** Shorter turns are not recorded, because the kernel updates a thread's CPU time only every few milliseconds. */
const MIN_RECORDED_MS = 5;

const file = process.env['SYNOD_BENCH_TURNS_FILE'] as string;
const schedulerStatistics = openSync('/proc/thread-self/schedstat', 'r');
const buffer = Buffer.alloc(64);

/** The CPU time of the event loop's thread. The first number of the kernel's statistics is that time in nanoseconds. */
function threadCpuMs(): number {
  const length = readSync(schedulerStatistics, buffer, 0, buffer.length, 0);
  return Number.parseInt(buffer.toString('latin1', 0, length), 10) / 1e6;
}

let previousMs = threadCpuMs();
setInterval(() => {
  const nowMs = threadCpuMs();
  if (nowMs - previousMs >= MIN_RECORDED_MS) appendFileSync(file, `${nowMs - previousMs}\n`);
  previousMs = nowMs;
}, 1).unref();
