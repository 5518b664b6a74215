import type { JobSpec } from '@synod/client';
import { shellWord } from '../text/shell-word.js';
import { allStepsOf } from './definition-steps.js';

const SHOWN_HASH_DIGITS = 12;

/** Returns a line for each distinct bundle of a command, or of a workflow's steps. */
export function filesLines(spec: JobSpec): [string, string][] {
  const bundles = spec.exec?.files ?? allStepsOf(spec).flatMap(({ job }) => job.exec?.files ?? []);
  const texts = bundles.map(({ sha256, paths = [] }) => {
    const id = `bundle ${sha256.slice(0, SHOWN_HASH_DIGITS)}`;
    return paths.length === 0 ? id : `${paths.map(shellWord).join(' ')} (${id})`;
  });
  return [...new Set(texts)].map((text) => ['files', text]);
}
