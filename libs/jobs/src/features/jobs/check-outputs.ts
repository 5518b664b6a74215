import type { AttemptEnd, Task } from '../../model/records/jobs/job.js';

/** Returns the end of a successful attempt, or a failure in its place unless it has exactly the task's outputs. */
export function withCheckedOutputs(task: Task, end: AttemptEnd): AttemptEnd {
  const declared = (task.kind === 'exec' && task.outputs) || [];
  const reported = end.outputs?.map(({ path }) => path) ?? [];
  const missing = declared.find((path) => !reported.includes(path));
  if (missing === undefined && reported.length === declared.length) return end;
  const { outputs: _outputs, resultRef: _resultRef, ...rest } = end;
  const failure = { ...rest, outcome: 'failed', result: '' } as const;
  if (missing === undefined) return { ...failure, message: "its worker reported outputs that the job doesn't declare" };
  return { ...failure, errorType: 'outputMissing', message: `its worker reported no output ${missing}` };
}
