import type { Base64, JobSpec } from '../records/jobs/job.js';

/**
 * Returns the bytes that a job carries: a handler's payload, a command's standard input or a request's body. Stored
 * packs keep these bytes apart from the spec, so the choice of the field must not change.
 */
export function payloadOf({ task }: JobSpec): Base64 {
  switch (task.kind) {
    case 'handler':
      return task.payload;
    case 'exec':
      return task.stdin;
    case 'http':
      return task.body;
    case 'wait':
    case 'workflow':
      return '';
  }
}

/** Returns the spec with another payload. See {@link payloadOf}. */
export function withPayload(spec: JobSpec, payload: Base64): JobSpec {
  const { task } = spec;
  switch (task.kind) {
    case 'handler':
      return { ...spec, task: { ...task, payload } };
    case 'exec':
      return { ...spec, task: { ...task, stdin: payload } };
    case 'http':
      return { ...spec, task: { ...task, body: payload } };
    case 'wait':
    case 'workflow':
      return spec;
  }
}
