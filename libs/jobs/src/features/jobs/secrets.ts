import type { Base64, JobRecord, JobSpec, Task } from './job.js';

/** What readers get in place of a secret value. */
export const SECRET_MASK = '[synod:secret]';
export const SECRET_MASK_BASE64: Base64 = 'W3N5bm9kOnNlY3JldF0=';

/**
 * Agents with a secrets directory have this label, and jobs that name a secret require it. This keeps such jobs away
 * from older agents, which would run them without their secrets.
 */
export const SECRETS_LABEL = 'synod.secrets';
export const SECRETS_LABELS = { [SECRETS_LABEL]: 'true' } as const;

/**
 * Returns the spec as readers may see it: each value marked as secret, also in `onFailure`, is replaced by {@link
 * SECRET_MASK}. The marks and the names of secret files stay. A spec without such values is returned unchanged.
 */
export function withoutSecrets<Spec extends JobSpec>(spec: Spec): Spec {
  if (!someTask(spec, hasMarks)) return spec;
  const { task, onFailure } = spec;
  return { ...spec, task: maskedTask(task), ...(onFailure && { onFailure: withoutSecrets(onFailure) }) };
}

/** Applies {@link withoutSecrets} to the spec of a job record. */
export function jobWithoutSecrets(job: JobRecord): JobRecord {
  const spec = withoutSecrets(job.spec);
  return spec === job.spec ? job : { ...job, spec };
}

/** Whether the spec has values marked as secret, or names secret files. */
export function usesSecrets(spec: JobSpec): boolean {
  return someTask(spec, hasMarks) || someTask(spec, namesSecrets);
}

/** Whether {@link withoutSecrets} has masked values in the spec. Such a spec must not be run. */
export function lacksSecrets(spec: JobSpec): boolean {
  return someTask(spec, (task) => {
    const { texts, content } = secretValues(task);
    return texts.includes(SECRET_MASK) || content === SECRET_MASK_BASE64;
  });
}

/** Whether the task needs secret files from its agent. */
export function namesSecrets(task: Task): boolean {
  return (task.kind === 'exec' || task.kind === 'http') && task.secrets !== undefined;
}

/**
 * Returns the values marked as secret: variables or headers in `texts`, and stdin, body or payload in `content` (empty
 * if not secret).
 */
export function secretValues(task: Task): { readonly texts: readonly string[]; readonly content: Base64 } {
  if (task.kind === 'workflow') return { texts: [], content: '' };
  if (task.kind === 'handler') return { texts: [], content: task.secretPayload ? task.payload : '' };
  return task.kind === 'exec'
    ? { texts: valuesOf(task.env, task.secretEnv), content: task.secretStdin ? task.stdin : '' }
    : { texts: valuesOf(task.headers, task.secretHeaders), content: task.secretBody ? task.body : '' };
}

function someTask({ task, onFailure }: JobSpec, holds: (task: Task) => boolean): boolean {
  if (task.kind === 'workflow' && task.steps.some(({ job }) => holds(job.task))) return true;
  return holds(task) || (onFailure !== undefined && holds(onFailure.task));
}

function hasMarks(task: Task): boolean {
  if (task.kind === 'workflow') return false;
  if (task.kind === 'handler') return task.secretPayload !== undefined;
  if (task.kind === 'exec') return task.secretEnv !== undefined || task.secretStdin !== undefined;
  return task.secretHeaders !== undefined || task.secretBody !== undefined;
}

function maskedTask(task: Task): Task {
  if (task.kind === 'workflow')
    return { ...task, steps: task.steps.map((step) => ({ ...step, job: withoutSecrets(step.job) })) };
  if (task.kind === 'handler') return task.secretPayload ? { ...task, payload: SECRET_MASK_BASE64 } : task;
  return task.kind === 'exec'
    ? { ...task, env: masked(task.env, task.secretEnv), stdin: task.secretStdin ? SECRET_MASK_BASE64 : task.stdin }
    : {
        ...task,
        headers: masked(task.headers, task.secretHeaders),
        body: task.secretBody ? SECRET_MASK_BASE64 : task.body,
      };
}

type Texts = Readonly<Record<string, string>>;

function valuesOf(values: Texts, names: readonly string[] = []): readonly string[] {
  return names.map((name) => values[name] ?? '');
}

function masked(values: Texts, names: readonly string[] = []): Texts {
  return { ...values, ...Object.fromEntries(names.map((name) => [name, SECRET_MASK])) };
}
