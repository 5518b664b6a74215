import { MAX_KEPT_ATTEMPTS } from '@synod/jobs';
import type { ChangeJob } from '@synod/jobs';
import { KEPT_OUTPUT_MAX_BYTES } from '@synod/wire';
import type { WireChangeJobRequest } from '@synod/wire';
import { base64FromBytes } from '../base64.js';
import type { Violations } from '../validation/violations.js';

/** Reads what a ChangeJob request keeps of the job's output. Undefined if the request doesn't clear the output. */
export function readClearOutput(request: WireChangeJobRequest, violations: Violations): ChangeJob['clearOutput'] {
  const { clearOutput, keptOutput } = request;
  const addProblem = (problem: string) => violations.add('', 'kept_output', problem);
  if (!clearOutput) {
    if (keptOutput.length > 0) addProblem('is given without clearOutput: give both');
    return undefined;
  }
  const attempts = new Set(keptOutput.map(({ attempt }) => attempt));
  if (attempts.size < keptOutput.length || attempts.size > MAX_KEPT_ATTEMPTS || attempts.has(0))
    addProblem(`must name at most ${MAX_KEPT_ATTEMPTS} attempts by their numbers, and each only once`);
  const bytes = keptOutput.reduce((sum, { stdout, stderr }) => sum + stdout.length + stderr.length, 0);
  if (bytes > KEPT_OUTPUT_MAX_BYTES)
    addProblem(`has ${bytes} bytes; at most ${KEPT_OUTPUT_MAX_BYTES} are allowed: keep fewer lines`);
  const kept = keptOutput.map(({ attempt, stdout, stderr }) => ({
    attempt,
    stdout: base64FromBytes(stdout),
    stderr: base64FromBytes(stderr),
  }));
  return { kept };
}
