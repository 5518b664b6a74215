import type { StepSpec } from '@synod/client';
import { comparedPathProblem } from '@synod/wire/browser';
import type { Finding } from './finding.js';

/** Finds a `when` that compares with an unquoted path. `steps` has the steps of the step's workflow by name. */
export function comparedPathFindings(step: StepSpec, steps: ReadonlyMap<string, StepSpec>): Finding[] {
  const problem = comparedPathProblem(step, steps);
  return problem === undefined ? [] : [{ key: ['when'], text: `has a when that ${problem}`, isError: true }];
}
