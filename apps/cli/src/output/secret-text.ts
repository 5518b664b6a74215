import type { JobSpec } from '@synod/client';

/** What is marked as secret in a job: names of variables and headers, `stdin`, `body`, `payload`. */
export function secretFieldNames({ exec, http, handler, workflow, onFailure }: JobSpec): readonly string[] {
  const contents = { stdin: exec?.secretStdin, body: http?.secretBody, payload: handler?.secretPayload };
  return [
    ...(exec?.secretEnv ?? http?.secretHeaders ?? []),
    ...Object.entries(contents).flatMap(([name, isSecret]) => (isSecret ? [name] : [])),
    ...(workflow?.steps ?? []).flatMap(({ name, job }) => secretFieldNames(job).map((part) => `${part} of ${name}`)),
    ...(onFailure === undefined ? [] : secretFieldNames(onFailure).map((part) => `${part} on failure`)),
  ];
}

/** A line that names the secrets of a job, if it has any. */
export function secretLines(job: JobSpec): [string, string][] {
  const files = Object.entries((job.exec ?? job.http)?.secrets ?? {}).map(([name, file]) => `${name} from ${file}`);
  const parts = [...files, ...secretFieldNames(job)];
  return parts.length === 0 ? [] : [['secrets', parts.join(', ')]];
}
