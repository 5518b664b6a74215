import type { JobSpec } from '@synod/client';
import { mountText } from '@synod/job-file';
import { allStepsOf } from './definition-steps.js';

/** Returns the lines that describe a command's container, or the distinct images of a workflow's steps. */
export function containerLines(spec: JobSpec): [string, string][] {
  const { exec } = spec;
  const images = allStepsOf(spec).flatMap(({ job }) => job.exec?.image ?? []);
  const lines: (readonly [string, string | undefined])[] = [
    ...[...new Set(images)].map((image) => ['image', image] as const),
    ['image', exec?.image],
    ['pull', exec?.pull],
    ...(exec?.mounts ?? []).map((mount) => ['mount', mountText(mount)] as const),
    ['network', exec?.network],
    ['pod template', exec?.podTemplate],
  ];
  return lines.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]]));
}
