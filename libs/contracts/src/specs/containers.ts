import { posix } from 'node:path';
import { podObstacle } from '@synod/jobs';
import type { ExecTask, Mount } from '@synod/jobs';
import { MOUNTS_MAX, NO_IMAGE, PATH_MAX_BYTES } from '@synod/wire';
import { imageReferenceProblem } from './image-reference.js';
import { messageReader } from '../validation/reader.js';
import { pathOf, shown } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

/** Replaces an invalid image, so that the problem is reported once, and not again for each step that inherits it. */
const STAND_IN_IMAGE = 'invalid';

/** The validation rule for `image`. It returns undefined for a command that runs without a container. */
export function readImage(value: unknown, violations: Violations, prefix: string, field: string): string | undefined {
  if (value === undefined || value === null || value === '' || value === NO_IMAGE) return undefined;
  const problem = typeof value === 'string' ? imageReferenceProblem(value) : 'is not text';
  if (problem === undefined) return value as string;
  violations.add(prefix, field, `is ${shown(value)}, which ${problem}`);
  return STAND_IN_IMAGE;
}

/** The agent mounts an attempt's directories below this path of the container. */
const RESERVED_TARGET = '/synod';

const readMount = messageReader<Mount>('Mount', { source: readMountPath, target: readMountPath });

/** The validation rule for `mounts`. It normalizes the paths, and leaves out an empty list. */
export function readMounts(
  value: unknown,
  violations: Violations,
  prefix: string,
  field: string,
): readonly Mount[] | undefined {
  const wires = violations.messages(prefix, field, value, MOUNTS_MAX);
  if (wires.length === 0) return undefined;
  const mounts: Mount[] = [];
  for (const [index, wire] of wires.entries()) {
    const at = pathOf(prefix, `${field}[${index}]`);
    const mount = readMount(wire, at, violations);
    if (mount.target === '/') {
      violations.add(at, 'target', 'is /, which would hide the image: give a directory such as /data');
    } else if (`${mount.target}/`.startsWith(`${RESERVED_TARGET}/`)) {
      violations.add(at, 'target', `is in ${RESERVED_TARGET}, where the attempt's own files are: give another path`);
    } else if (mount.target !== '' && mounts.some(({ target }) => target === mount.target)) {
      violations.add(at, 'target', `is ${shown(mount.target)}, like an earlier one: give each mount its own target`);
    }
    mounts.push(mount);
  }
  return mounts;
}

function readMountPath(value: unknown, violations: Violations, prefix: string, field: string): string {
  const problem = mountPathProblem(value ?? '');
  if (problem === undefined) return posix.resolve(value as string);
  violations.add(prefix, field, problem);
  return '';
}

function mountPathProblem(path: unknown): string | undefined {
  if (typeof path !== 'string') return `must be text, not ${typeof path}`;
  if (path === '') return 'is missing: give an absolute path';
  if (!path.startsWith('/')) return `must be an absolute path, not ${shown(path)}`;
  if (Buffer.byteLength(path) >= PATH_MAX_BYTES) return `is longer than ${PATH_MAX_BYTES - 1} bytes`;
  if (path.split('/').includes('..')) return `must not contain "..", as ${shown(path)} does: give the direct path`;
  // On an engine's command line, these characters would end the path and start an option of the mount.
  if (/[:,"\p{Cc}]/u.test(path)) {
    return `must not contain a colon, comma, double quote or control character, as ${shown(path)} does`;
  }
  return undefined;
}

/** Rejects the settings of a container on a command that has no image, and a pod template if no pod can run the command. */
export function checkContainer(task: ExecTask, prefix: string, violations: Violations): void {
  const obstacle = task.podTemplate === undefined ? undefined : podObstacle(task);
  if (obstacle !== undefined)
    violations.add(prefix, 'pod_template', `is given, but no pod can run the job: ${obstacle}`);
  if (task.image !== undefined || (task.pull ?? task.mounts ?? task.network) === undefined) return;
  for (const field of ['pull', 'mounts', 'network'] as const) {
    if (task[field] !== undefined)
      violations.add(prefix, field, 'is only for a container: give an image, or remove it');
  }
}
