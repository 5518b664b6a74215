import type { JobSpec } from '@synod/jobs';
import { commandLine } from '../workers/process-table.js';
import { PLAIN } from '../workflows/workflow-shapes.js';

/** Creates a simulated command that runs for `workMs`, and then ends with this exit code and result. */
export function command(
  queue: string,
  workMs: number,
  options: Partial<JobSpec> = {},
  { exitCode = 0, result = '' } = {},
): JobSpec {
  const args = [...commandLine(workMs, exitCode, false), result];
  const task = { kind: 'exec', command: 'simulated', args, env: {}, cwd: '', stdin: '', user: '' } as const;
  return { queue, task, ...PLAIN, ...options };
}
