import { formatBytes } from '@synod/base';
import type { Job, JobSpec, ValueRef } from '@synod/client';

/** Describes a value in the value store without its content. `howToRead` is the command that prints or saves it. */
export function storedText({ sizeBytes, expired }: ValueRef, howToRead?: string): string {
  if (expired) return `(${formatBytes(sizeBytes)}, expired)`;
  return `(${formatBytes(sizeBytes)} in the value store${howToRead === undefined ? '' : `; see: ${howToRead}`})`;
}

/** Returns the lines of `schedule show` for a stored payload, and for the outputs that a command declares. */
export function declaredValueLines({ exec, handler }: JobSpec): [string, string][] {
  if (handler?.payloadRef !== undefined) return [['payload', storedText(handler.payloadRef)]];
  return exec?.outputs?.length ? [['outputs', exec.outputs.join(', ')]] : [];
}

/** Lists a job's stored outputs with their sizes, or else those that its command declares. */
export function outputsText({ jobId, spec, attempts }: Job): string {
  const outputs = attempts.at(-1)?.outputs ?? [];
  if (outputs.length === 0) return spec.exec?.outputs?.join(', ') ?? '';
  const lines = outputs.map(({ path, value, isDirectory }) => {
    const size = formatBytes(value?.sizeBytes ?? 0);
    return `${path}${isDirectory ? '/' : ''} (${size}${value?.expired ? ', expired' : ''})`;
  });
  const isAnyKept = outputs.some(({ value }) => !value?.expired);
  return [...lines, ...(isAnyKept ? [`to save them: synod job download ${jobId}`] : [])].join('\n');
}
