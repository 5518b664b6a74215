import { join } from 'node:path';
import { assert } from '@synod/base';
import { fencingTokenFromString, fencingTokenToString } from '@synod/contracts';
import type { AttemptRef, ExecTask, FencingToken, HttpTask, Task } from '@synod/jobs';
import { namesSecretFiles, secretValues } from '@synod/jobs';
import { containerRefusal } from '../config/container-rules.js';
import type { HttpRules, RequestOrder, StartOrder } from '../../shared/protocol/guard-protocol.js';
import type { AssignedSpec } from './assigned-spec.js';
import type { HeldAttempt } from './held-attempt.js';
import type { WorkerRules } from '../config/worker-rules.js';

/** Formats a fencing token as jobs see it: a single 64-bit number. */
export function tokenText(token: FencingToken): string {
  return fencingTokenToString(token);
}

export function refFromProcess(it: { jobId: string; attempt: number; fencingToken: string }): AttemptRef {
  return { jobId: it.jobId, attempt: it.attempt, fencingToken: fencingTokenFromString(it.fencingToken) };
}

export const NO_RULES: WorkerRules = { http: { privateRedirects: false, forbidPrivate: false } };

/** Returns why this host refuses to run the job, or undefined if it accepts the job. */
export function refusalOf(spec: AssignedSpec, rules: WorkerRules): string | undefined {
  const { task } = spec;
  const { secrets, jobUser, allowUsers, containers } = rules;
  if (spec.refusal !== undefined) return spec.refusal;
  if (task.kind === 'exec' && task.outputs !== undefined && spec.inlineResultBytes === undefined) {
    return 'the job has outputs, and the cluster has no --value-store';
  }
  if (task.kind === 'workflow') return 'a workflow is run by its steps';
  if (task.kind === 'wait') return 'a wait step needs no worker';
  if (task.kind === 'handler') return 'this worker calls no handlers';
  if (namesSecretFiles(task) && secrets === undefined) return 'the job names secrets, and this agent has no --secrets';
  if (task.kind === 'exec' && task.image !== undefined && containers !== undefined) {
    const refusal = containerRefusal(task.image, task.network, containers);
    if (refusal !== undefined) return refusal;
  }
  if (task.kind === 'http' || allowUsers === undefined || ['', jobUser, ...allowUsers].includes(task.user))
    return undefined;
  return `this host runs no jobs as '${task.user}'; its --allow-users are: ${allowUsers.join(', ')}`;
}

export function startOrder(held: HeldAttempt, spec: AssignedSpec, workerId: string, rules: WorkerRules): StartOrder {
  const { task } = spec;
  assert(task.kind === 'exec' || task.kind === 'http', 'only commands and requests are given to the guard');
  const process = task.kind === 'exec' ? task : NO_PROCESS;
  return {
    key: held.key,
    jobId: held.ref.jobId,
    attempt: held.ref.attempt,
    fencingToken: tokenText(held.ref.fencingToken),
    workerId,
    queue: spec.queue,
    command: process.command,
    args: process.args,
    env: process.env,
    cwd: process.cwd,
    stdin: process.stdin,
    user: process.user || (rules.jobUser ?? ''),
    timeoutMs: spec.startToCloseTimeoutMs,
    killGraceMs: spec.killGraceMs,
    leaseMs: held.leaseMs,
    ...(rules.allowCommands === undefined ? {} : { allowCommands: rules.allowCommands }),
    ...(task.kind === 'exec' && task.limits !== undefined ? { limits: task.limits } : {}),
    ...(rules.jobUser === undefined && rules.allowUsers === undefined ? {} : { confined: true }),
    ...(rules.keepEnv === undefined ? {} : { keepEnv: rules.keepEnv }),
    ...(rules.workDirectory === undefined ? {} : { workDirectory: rules.workDirectory }),
    ...(spec.resources?.['memory'] === undefined ? {} : { reservedMemoryBytes: spec.resources['memory'] }),
    ...(held.prepared && hasFiles(task) ? { prepared: true } : {}),
    ...valuesOf(spec),
    ...secretsOf(task, rules),
    ...(spec.results === undefined ? {} : { results: spec.results }),
    ...(spec.webhookBody === undefined ? {} : { webhookBody: spec.webhookBody }),
    ...(task.kind === 'http' ? { request: requestOf(task, rules.http) } : {}),
  };
}

/** Whether files must be put into the task's working directory. */
export function hasFiles(task: Task): boolean {
  return task.kind === 'exec' && (task.files !== undefined || task.fetch !== undefined);
}

function valuesOf({ task, inlineResultBytes, copiesResult, storedInputs }: AssignedSpec): Pick<StartOrder, 'values'> {
  if (inlineResultBytes === undefined) return {};
  const outputs = (task.kind === 'exec' && task.outputs) || [];
  return {
    values: {
      inlineResultBytes,
      outputs,
      hasInputs: storedInputs !== undefined,
      ...(copiesResult && { copiesResult }),
    },
  };
}

function secretsOf(task: ExecTask | HttpTask, rules: WorkerRules): Pick<StartOrder, 'secretFiles' | 'hidden'> {
  const { secrets, hidden: logins = [] } = rules;
  const { texts, content } = secretValues(task);
  const encoded = [...texts, ...logins].map((text) => Buffer.from(text).toString('base64'));
  const values = [...encoded, content].filter((it) => it !== '');
  const hidden = values.length === 0 ? {} : { hidden: values };
  if (task.secrets === undefined) return hidden;
  assert(secrets !== undefined, 'a job that names secrets is refused where there are none');
  const files = Object.entries(task.secrets).map(([name, file]) => [name, join(secrets, file)] as const);
  return { ...hidden, secretFiles: Object.fromEntries(files) };
}

const NO_PROCESS = { command: '', args: [], env: {}, cwd: '', stdin: '', user: '' };

function requestOf(task: HttpTask, rules: HttpRules): RequestOrder {
  const { method, url, headers, body, expectedStatuses, requestTimeoutMs, maxRedirects } = task;
  const request = { method, url, headers, body, expectedStatuses, requestTimeoutMs, maxRedirects, rules };
  return task.maxSnoozes === undefined ? request : { maySnooze: true, ...request };
}
