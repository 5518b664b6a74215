// The runtime is inside the job's container already. So it runs the job as a plain command, and gives that command the
// paths that a container on a host has.
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import type { AssignedSpec } from '../agent/assignments/assigned-spec.js';
import { WORK_TARGET } from '../shared/containers/container-directories.js';
import { interpreterOf, normalizeScript } from '../shared/execution/interpreter.js';
import { POD_ROOT } from '../shared/pods/pod-layout.js';
import type { StartOrder } from '../shared/protocol/guard-protocol.js';

const SCRIPT_FILE = `${POD_ROOT}/script`;

/** Removes what Kubernetes has already done for the job, and saves its script, which needs no shell that way. */
export function asPlainCommand(spec: AssignedSpec): AssignedSpec {
  if (spec.task.kind !== 'exec') return spec;
  const { image: _image, limits: _limits, script, ...task } = spec.task;
  if (script === undefined) return { ...spec, task };
  const text = normalizeScript(script);
  writeFileSync(SCRIPT_FILE, text);
  const { program, args } = interpreterOf(text);
  return { ...spec, task: { ...task, command: program, args: [...args, SCRIPT_FILE, ...task.args] } };
}

/**
 * Chooses the command's working directory. A job with files or outputs starts in the attempt's directory `work`, and so
 * does a job whose image names no directory.
 */
export function inWorkDirectory(order: StartOrder, work: string, imageDirectory: string): StartOrder {
  mkdirSync(work, { recursive: true });
  symlinkSync(work, WORK_TARGET);
  const needsOwn = order.prepared === true || (order.values?.outputs.length ?? 0) > 0;
  const visible = resolve(needsOwn || imageDirectory === '/' ? WORK_TARGET : imageDirectory, order.cwd);
  const inside = relative(WORK_TARGET, visible);
  if (inside.split('/')[0] === '..') return { ...order, cwd: visible };
  mkdirSync(join(work, inside), { recursive: true });
  return { ...order, cwd: inside === '' ? '' : join(work, inside), env: { PWD: visible, ...order.env } };
}
