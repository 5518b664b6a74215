import { maskedResultError, parseResult } from '../../jobs/job-result.js';

/** Parses the results of earlier steps. */
export function parseEarlierResults(texts: Readonly<Record<string, string>>): Readonly<Record<string, unknown>> {
  return Object.fromEntries(
    Object.entries(texts).map(([step, text]) => [
      step,
      parseResult(text, { name: 'result', owner: `the step ${step}` }),
    ]),
  );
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
