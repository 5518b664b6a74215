import { maskedResultError, parseResult } from '../../jobs/job-result.js';
import { warnOfRoundedNumbers } from '../../values/rounded-numbers.js';

/** Parses the results of earlier steps. A result with rounded numbers causes a warning only if the handler reads it. */
export function parseEarlierResults(texts: Readonly<Record<string, string>>): Readonly<Record<string, unknown>> {
  const results: Record<string, unknown> = {};
  for (const [step, text] of Object.entries(texts)) {
    const { value, rounded } = parseResult(text);
    const get = () => {
      warnOfRoundedNumbers({ name: 'result', owner: `the step ${step}` }, rounded, 'context.resultTexts');
      return value;
    };
    const access = rounded.length === 0 ? { value, writable: true } : { get };
    Object.defineProperty(results, step, { enumerable: true, configurable: true, ...access });
  }
  return results;
}

/** Adds the steps whose results the cluster has withheld. Reading one throws, so that it doesn't pass for a skipped step. */
export function withMaskedResults<Results extends object>(results: Results, maskedSteps: readonly string[]): Results {
  if (maskedSteps.length === 0) return results;
  const all = Object.defineProperties({}, Object.getOwnPropertyDescriptors(results));
  for (const step of maskedSteps) {
    const get = () => {
      throw maskedResultError(`the step ${step}`);
    };
    Object.defineProperty(all, step, { enumerable: true, configurable: true, get });
  }
  return all as Results;
}
