import { SECRET_MASK } from '@synod/jobs';
import type { ExecTask, HttpTask, JobSpec, Step } from '@synod/jobs';
import type { WireExecTask, WireHttpTask, WireJobSpec, WireStep } from '@synod/wire';

// A schedule that was read, changed and set again has masks where its secrets were. Each stands for the value that the schedule has there.

const MASK_BYTES = Buffer.from(SECRET_MASK);

/** Whether a job has a mask in place of a value. */
export function hasMasks(wire: WireJobSpec): boolean {
  return [wire, wire.onFailure, ...(wire.workflow?.steps ?? []).map(({ job }) => job)].some((job) => {
    const { exec, http, handler } = job ?? {};
    const texts = Object.values(exec?.env ?? http?.headers ?? {});
    return texts.includes(SECRET_MASK) || isMask(exec?.stdin ?? http?.body ?? handler?.payload);
  });
}

/**
 * The job with the secrets of `kept` in place of its masks. They stay marked whatever the job says, or taking a mark away would show a value.
 * A mask for which there is no secret stays, and is refused when the job is validated.
 */
export function withKeptSecrets(wire: WireJobSpec, { task, onFailure }: JobSpec): WireJobSpec {
  const job = { ...wire };
  if (wire.exec && task.kind === 'exec') job.exec = keptOfExec(wire.exec, task);
  if (wire.http && task.kind === 'http') job.http = keptOfHttp(wire.http, task);
  if (wire.handler && task.kind === 'handler' && task.secretPayload && isMask(wire.handler.payload)) {
    job.handler = { ...wire.handler, payload: Buffer.from(task.payload, 'base64'), secretPayload: true };
  }
  if (wire.onFailure && onFailure) job.onFailure = withKeptSecrets(wire.onFailure, onFailure);
  if (wire.workflow && task.kind === 'workflow') job.workflow = { steps: keptOfSteps(wire.workflow.steps, task.steps) };
  return job;
}

function keptOfSteps(wires: readonly WireStep[], steps: readonly Step[]): WireStep[] {
  const byName = new Map(steps.map(({ name, job }) => [name, job]));
  return wires.map((step) => {
    const kept = byName.get(step.name);
    return step.job && kept ? { ...step, job: withKeptSecrets(step.job, kept) } : step;
  });
}

function keptOfExec(wire: WireExecTask, { env, secretEnv, stdin, secretStdin }: ExecTask): WireExecTask {
  const kept = keptValues(wire.env, env, secretEnv);
  return {
    ...wire,
    env: { ...wire.env, ...kept },
    secretEnv: [...new Set([...wire.secretEnv, ...Object.keys(kept)])],
    ...(secretStdin && isMask(wire.stdin) ? { stdin: Buffer.from(stdin, 'base64'), secretStdin } : {}),
  };
}

function keptOfHttp(wire: WireHttpTask, { headers, secretHeaders, body, secretBody }: HttpTask): WireHttpTask {
  const kept = keptValues(wire.headers, headers, secretHeaders);
  return {
    ...wire,
    headers: { ...wire.headers, ...kept },
    secretHeaders: [...new Set([...wire.secretHeaders, ...Object.keys(kept)])],
    ...(secretBody && isMask(wire.body) ? { body: Buffer.from(body, 'base64'), secretBody } : {}),
  };
}

type Texts = Readonly<Record<string, string>>;

function keptValues(given: Texts, kept: Texts, marked: readonly string[] = []): Texts {
  return Object.fromEntries(
    Object.entries(kept).filter(([name]) => given[name] === SECRET_MASK && marked.includes(name)),
  );
}

function isMask(bytes: Uint8Array | undefined): boolean {
  return bytes instanceof Uint8Array && MASK_BYTES.equals(bytes);
}
