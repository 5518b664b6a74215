import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { until } from '@synod/e2e';
import type { Observation } from './timeline-probe.js';

/** The variables that preload the probe into a process. The probe writes its recording to `directory`. */
export function probeVariables(directory: string): Record<string, string> {
  return { NODE_OPTIONS: `--require "${join(__dirname, 'timeline-probe.cjs')}"`, SYNOD_BENCH_TIMELINE: directory };
}

export async function startRecording(directory: string, pid: number): Promise<void> {
  process.kill(pid, 'SIGUSR2');
  await until('the start of a recording', () => (existsSync(fileOf(directory, pid)) ? true : undefined));
}

export async function endRecording(directory: string, pid: number): Promise<Observation[]> {
  process.kill(pid, 'SIGUSR2');
  const text = await until('a recording', () => readFileSync(fileOf(directory, pid), 'utf8') || undefined);
  return JSON.parse(text) as Observation[];
}

function fileOf(directory: string, pid: number): string {
  return join(directory, `${pid}.json`);
}
