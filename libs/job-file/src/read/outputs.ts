import type { JobSpec } from '@synod/client';
import { malformed, scalar } from './fields.js';
import type { Fields } from './fields.js';
import type { FilePlace } from './file-place.js';

/** Parses `outputs`, which is a list of paths or a single path. @throws JobFileError */
export function parseOutputs(outputs: unknown, place: FilePlace): string[] {
  if (!Array.isArray(outputs)) return [outputPath(scalar(outputs, place))];
  return outputs.map((path, index) => outputPath(scalar(path, place.at(index, ''))));
}

/**
 * Spells a relative path as the cluster requires it, so that `./dist/` becomes `dist`. A path that can't be an output is
 * returned unchanged, for validation to refuse.
 */
export function outputPath(path: string): string {
  const names = path.split('/').filter((name) => name !== '' && name !== '.');
  return path.startsWith('/') || names.length === 0 ? path : names.join('/');
}

/** Applies the key `outputs` that a job has beside `exec`. Throws if the job runs no command. */
export function withOwnOutputs(job: JobSpec, fields: Fields, place: FilePlace): JobSpec {
  if (fields['outputs'] === undefined) return job;
  if (job.exec === undefined) {
    const advice = job.workflow === undefined ? ', which is only for commands and scripts' : ': write it in each step';
    throw malformed(place.at('outputs', ''), `has the key outputs${advice}`);
  }
  const outputs = [...(job.exec.outputs ?? []), ...parseOutputs(fields['outputs'], place.at('outputs'))];
  return { ...job, exec: { ...job.exec, outputs } };
}
