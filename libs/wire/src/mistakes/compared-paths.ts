// The right side of a comparison in a `when` is always text, so `source.rows != copy.rows` is valid but always true. Job
// files and builders refuse it. The cluster doesn't, so that stored schedules keep running.

interface ConditionalStep {
  readonly name: string;
  readonly when?: string | undefined;
  readonly forEach?: string | undefined;
  readonly items?: readonly string[] | undefined;
}

/** Matches a quoted text, so that its content is passed over, or a comparison whose right side has the form of a path. */
const QUOTED_OR_COMPARISON = /"[^"]*"|'[^']*'|(?<![\w.-])([\w.-]+)\s*[!=]?=\s*([\w-]+(?:\.[\w-]+)*)(?![\w./:@-])/g;
const NUMBER = /^-?\d+(?:\.\d+)?$/;

/**
 * Says what is wrong if a step's `when` compares with an unquoted path. The text continues a sentence about the `when`.
 * `steps` has the steps of its workflow by name.
 */
export function comparedPathProblem(
  step: ConditionalStep,
  steps: ReadonlyMap<string, ConditionalStep>,
): string | undefined {
  for (const [, left, right] of step.when?.matchAll(QUOTED_OR_COMPARISON) ?? []) {
    if (left === undefined || right === undefined || NUMBER.test(right)) continue;
    const meant = meaningOf(left, right, step, steps);
    if (meant === undefined) continue;
    return (
      `compares ${left} with the text "${right}", not with ${meant}: compare the two values in a step, and ` +
      `read that step's result. If you mean the text, put it in quotes`
    );
  }
  return undefined;
}

function meaningOf(
  left: string,
  right: string,
  step: ConditionalStep,
  steps: ReadonlyMap<string, ConditionalStep>,
): string | undefined {
  const [root = '', ...fields] = right.split('.');
  const named = root === step.name ? undefined : steps.get(root);
  if (fields.length === 0) {
    // In `pick == full`, a step has returned the name of a branch, and a branch has a `when` of its own.
    const comparesWholeResults = named !== undefined && !named.when && steps.has(left);
    return comparesWholeResults ? `the result of ${root}` : undefined;
  }
  if (named !== undefined) return `a result of ${root}`;
  if (root === 'params') return 'a parameter';
  return root === 'item' && (step.forEach || step.items) ? 'a field of the item' : undefined;
}
