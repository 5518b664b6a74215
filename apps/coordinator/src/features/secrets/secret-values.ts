import { filterSecrets, namedSecretsOf, secretNameOf, unavailableSecretText } from '@synod/jobs';
import type { ExecTask, HttpTask, JobSpec, SecretsView } from '@synod/jobs';
import type { Keyring } from './keyring.js';

type Texts = Readonly<Record<string, string>>;

/**
 * Returns the spec as a worker gets it: each named secret has become a variable or a header with the current value,
 * marked as secret. The result is only for an assignment, and must never be stored or logged. A spec without named
 * secrets is returned unchanged.
 *
 * Throws if a value can't be decrypted. It also throws if a grant was withdrawn, because an assignment may be sent
 * some time after the state machine has checked it.
 */
export function withSecretValues(
  spec: JobSpec,
  secrets: Pick<SecretsView, 'get'>,
  keyring: Pick<Keyring, 'decrypt'>,
): JobSpec {
  const { task, queue } = spec;
  if (namedSecretsOf(task).length === 0 || (task.kind !== 'exec' && task.kind !== 'http')) return spec;
  const values = Object.entries(task.secrets ?? {}).flatMap(([target, reference]) => {
    const name = secretNameOf(reference);
    if (name === undefined) return [];
    const secret = secrets.get(name);
    if (!secret?.queues.includes(queue)) {
      throw new Error(unavailableSecretText({ code: 'secretUnavailable', name, queue, exists: secret !== undefined }));
    }
    return [[target, keyring.decrypt(name, secret.encrypted)] as const];
  });
  return { ...spec, task: withValues(task, Object.fromEntries(values)) };
}

function withValues(task: ExecTask | HttpTask, values: Texts): ExecTask | HttpTask {
  const secrets = filterSecrets(task.secrets, (name) => name === undefined);
  const marked = (names: readonly string[] = []) => [...names, ...Object.keys(values)].sort();
  return task.kind === 'exec'
    ? { ...task, secrets, env: { ...task.env, ...values }, secretEnv: marked(task.secretEnv) }
    : { ...task, secrets, headers: { ...task.headers, ...values }, secretHeaders: marked(task.secretHeaders) };
}
