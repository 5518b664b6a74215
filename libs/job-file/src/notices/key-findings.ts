// Finds the placeholders in keys and secrets. A job file that has one is refused. Exports use these rules too, so nothing
// here may need Node.
import type { ExecTaskSpec, HttpTaskSpec, JobSpec, NotificationSpec, WebhookSpec } from '@synod/client';
import { commandWords } from './command-words.js';
import { errorAt, keyName, type Finding } from './finding.js';
import { placeholderInKey, placeholderInSecret } from './key-placeholders.js';
import { textOf } from './placeholders.js';

/** The variables of a command or a workflow, and the names of those that are secret. */
export type Variables = Pick<ExecTaskSpec, 'env' | 'secretEnv'>;

const FILL_IN = "fill in a job file first, as in envsubst '$NAME' < FILE | synod submit -";

/** How to pass the real value, by the kind of key or secret. */
const INSTEAD = {
  key: `all jobs would share this one text, so write the key itself, or ${FILL_IN}`,
  idempotencyKey: 'every submission would return the first one, so give the key with --idempotency-key',
  // Leaving the key out is not enough, because a stored schedule keeps the key that it has.
  webhookKey:
    'anyone who knows this text could start the job, so leave the key out, and then set it with ' +
    'synod schedule edit ID --webhook-key-file FILE or --new-webhook-key',
  signingKey: `leave the key out to have one generated, or ${FILL_IN}`,
  payload: 'keep the payload in a file of its own, and name that with payloadFile',
  text: `write the value itself, or ${FILL_IN}`,
  named: (name: string) => `store the value with synod secret set NAME, and write secrets: {${name}: "cluster:NAME"}`,
} as const;

const JOB_KEYS = ['uniqueKey', 'limitKey', 'placementKey', 'alias'] as const;
/** The headers that carry credentials even if they are not marked as secret. */
const CREDENTIAL_HEADERS: readonly string[] = ['authorization', 'proxy-authorization', 'cookie', 'x-api-key'];
const USER_AND_PASSWORD = /^[a-z]+:\/\/([^/?#]*)@/i;

/** Looks at a job's own keys, without those of its steps and its on-failure job. */
export function jobKeyFindings(job: JobSpec, inherited: Variables = {}): Finding[] {
  const { exec, http, handler, workflow } = job;
  return [
    ...JOB_KEYS.flatMap((key) => inKey([key], job[key], INSTEAD.key)),
    ...inVariables(exec ?? workflow ?? {}, inherited),
    ...(exec === undefined ? [] : inCommand(exec)),
    ...(http === undefined ? [] : inRequest(http)),
    ...(handler?.secretPayload ? inSecret(['payload'], textOf(handler.payload), INSTEAD.payload) : []),
  ];
}

export function idempotencyKeyFindings(key: string | undefined): Finding[] {
  return inKey(['idempotencyKey'], key, INSTEAD.idempotencyKey);
}

export function webhookKeyFindings(webhook: WebhookSpec | undefined): Finding[] {
  return inSecret(['webhook', 'key'], webhook?.key, INSTEAD.webhookKey);
}

export function notificationKeyFindings({ to = [], signingKey }: Partial<NotificationSpec>): Finding[] {
  return [
    ...to.flatMap((receiver, index) => inSecret(['to', index], receiver, INSTEAD.text)),
    ...inSecret(['signingKey'], signingKey, INSTEAD.signingKey),
  ];
}

/** Whether a header is a key or a secret, and so is checked here. */
export function isKeyHeader(name: string, { secretHeaders = [] }: HttpTaskSpec): boolean {
  return [...CREDENTIAL_HEADERS, 'idempotency-key', ...secretHeaders].some(
    (key) => key.toLowerCase() === name.toLowerCase(),
  );
}

/** A variable is secret whether its value or its mark is the inherited part. */
function inVariables({ env = {}, secretEnv = [] }: Variables, inherited: Variables): Finding[] {
  const inheritedMarks = (inherited.secretEnv ?? []).filter((name) => Object.hasOwn(env, name));
  return [...new Set([...secretEnv, ...inheritedMarks])].flatMap((name) => {
    const values = Object.hasOwn(env, name) ? env : (inherited.env ?? {});
    return Object.hasOwn(values, name) ? inSecret(['env', name], values[name], INSTEAD.named(name)) : [];
  });
}

function inCommand(exec: ExecTaskSpec): Finding[] {
  const { stdin, secretStdin, fetch = [] } = exec;
  const isSecretData = secretStdin === true && !commandWords(exec).interpretsStdin;
  return [
    ...(isSecretData ? inSecret(['stdin'], textOf(stdin), INSTEAD.text) : []),
    ...fetch.flatMap(({ url }, index) => inUrl(['fetch', index, 'url'], url)),
  ];
}

function inRequest(http: HttpTaskSpec): Finding[] {
  const { url, headers = {}, body, secretBody } = http;
  return [
    ...inUrl(['url'], url),
    ...Object.entries(headers).flatMap(([name, value]) => {
      if (!isKeyHeader(name, http)) return [];
      const instead = name.toLowerCase() === 'idempotency-key' ? INSTEAD.key : INSTEAD.named(name);
      return inSecret(['headers', name], value, instead);
    }),
    ...(secretBody ? inSecret(['body'], textOf(body), INSTEAD.text) : []),
  ];
}

function inUrl(key: Finding['key'], url: string): Finding[] {
  return inSecret(key, USER_AND_PASSWORD.exec(url)?.[1], INSTEAD.text);
}

function inKey(key: Finding['key'], text: string | undefined, instead: string): Finding[] {
  return refusal(key, placeholderInKey(text ?? ''), instead);
}

function inSecret(key: Finding['key'], text: string | undefined, instead: string): Finding[] {
  return refusal(key, placeholderInSecret(text ?? ''), instead);
}

function refusal(key: Finding['key'], placeholder: string | undefined, instead: string): Finding[] {
  if (placeholder === undefined) return [];
  return [errorAt(key, `has ${placeholder} in ${keyName(key)}, where nothing expands it: ${instead}`)];
}
