import { connect } from 'node:net';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';

/** How often one function was called. `offset` is where the function starts in the script at `url`. */
export interface FunctionCalls {
  readonly url: string;
  readonly name: string;
  readonly offset: number;
  readonly calls: number;
}

/** What a probe has counted since it was last read. */
export interface ProbeReading {
  readonly functions: readonly FunctionCalls[];
  readonly allocatedBytes: number;
  readonly elapsedMs: number;
}

/** The variable that names the directory for the probes' sockets. */
export const DIRECTORY_VARIABLE = 'SYNOD_BENCH_COUNTS';

/** The variables that preload the probe into a process. */
export function probeVariables(directory: string): Record<string, string> {
  return { NODE_OPTIONS: `--require "${join(__dirname, 'count-probe.cjs')}"`, [DIRECTORY_VARIABLE]: directory };
}

export function socketOf(directory: string, pid: number): string {
  return join(directory, `${pid}.sock`);
}

export function readProbe(directory: string, pid: number): Promise<ProbeReading> {
  return json(connect(socketOf(directory, pid))) as Promise<ProbeReading>;
}
