import type { FilePlace } from './file-place.js';

/** Matches a quoted text, so that its content is passed over, or an unquoted word with a dot after `=`, `==` or `!=`. */
const QUOTED_OR_DOTTED_OPERAND = /"[^"]*"|'[^']*'|=\s*([\w-]+)\.([\w.-]+)/g;

/**
 * Records a notice if a step's `when` seems to compare two results, as in `source.rows == copy.rows`. The right side of
 * a comparison is always text, so that condition is valid but never true.
 */
export function noticeComparedPaths(when: string, stepNames: ReadonlySet<string>, place: FilePlace): void {
  for (const [, step, fields] of when.matchAll(QUOTED_OR_DOTTED_OPERAND)) {
    if (step === undefined || (!stepNames.has(step) && step !== 'params')) continue;
    const meant = stepNames.has(step) ? `a result of ${step}` : 'a parameter';
    place.notice(
      `compares with the text "${step}.${fields ?? ''}", not with ${meant}: ` +
        'compare two values in a step, or put the text in quotes',
    );
  }
}
