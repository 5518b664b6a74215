import { randomUUID } from 'node:crypto';
import { readFile } from 'node:fs/promises';
import { isIPv6 } from 'node:net';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { CliError } from '../errors/failure.js';

/** The files of a Secret, by key. */
export type SecretFiles = Readonly<Record<string, string>>;

/** The Secrets of one Kubernetes namespace. */
export interface SecretStore {
  /** Returns undefined if there is no such Secret. */
  read(name: string): Promise<SecretFiles | undefined>;
  /** Creates a TLS Secret, or replaces its files. */
  write(name: string, files: SecretFiles): Promise<void>;
  /** Creates an opaque Secret. Throws if somebody else has written one of these files in the meantime. */
  create(name: string, files: SecretFiles): Promise<void>;
}

/** Where Kubernetes mounts the credentials of a pod's service account. */
const SERVICE_ACCOUNT = '/var/run/secrets/kubernetes.io/serviceaccount';
const TIMEOUT_MS = 30_000;

interface Account {
  readonly server: string;
  readonly namespace: string;
  readonly token: string;
  readonly ca: string;
}

/** Opens the Secrets of the namespace of the pod that this process runs in. Throws CliError outside a pod. */
export async function secretsOfOwnNamespace(env: Readonly<Record<string, string | undefined>>): Promise<SecretStore> {
  const account = await readAccount(env);
  return {
    async read(name) {
      const body = await call(account, 'GET', name);
      if (body === undefined) return undefined;
      const { data = {} } = JSON.parse(body) as { data?: SecretFiles };
      return recoded(data, 'base64', 'utf8');
    },
    async write(name, files) {
      await call(account, 'PATCH', name, '?fieldManager=synod&force=true', secretOf(name, 'kubernetes.io/tls', files));
    },
    async create(name, files) {
      // Without `force`, Kubernetes refuses to change a field that another manager has set.
      await call(account, 'PATCH', name, `?fieldManager=synod-${randomUUID()}`, secretOf(name, 'Opaque', files));
    },
  };
}

/** The body of a server-side apply. That call names the Secret in its path, so a Role can allow just these Secrets. */
function secretOf(name: string, type: string, files: SecretFiles): object {
  const metadata = { name, labels: { 'app.kubernetes.io/name': 'synod' } };
  return { apiVersion: 'v1', kind: 'Secret', type, metadata, data: recoded(files, 'utf8', 'base64') };
}

async function readAccount(env: Readonly<Record<string, string | undefined>>): Promise<Account> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = env;
  if (host === undefined)
    throw new CliError(
      'kubernetesFailed',
      'this command runs in a Kubernetes pod: elsewhere, use `synod setup init` or `synod tls issue`',
    );
  const read = (name: string): Promise<string> =>
    readFile(join(SERVICE_ACCOUNT, name), 'utf8').catch(({ message }: Error) => {
      throw new CliError('fileUnreadable', `give this pod a service account, and mount its token: ${message}`);
    });
  return {
    server: `https://${isIPv6(host) ? `[${host}]` : host}:${port}`,
    namespace: (await read('namespace')).trim(),
    token: (await read('token')).trim(),
    ca: await read('ca.crt'),
  };
}

/** Returns the body of the response, or undefined if a Secret that is to be read doesn't exist. */
async function call(account: Account, method: 'GET' | 'PATCH', name: string, query = '', secret?: object) {
  const { server, namespace, token, ca } = account;
  const failed = (why: string): CliError =>
    new CliError('kubernetesFailed', `the Secret ${name} can't be ${method === 'GET' ? 'read' : 'written'}: ${why}`);
  // Imported lazily, because loading this module would slow down the start of every other command.
  const { request } = await import('node:https');
  const url = `${server}/api/v1/namespaces/${namespace}/secrets/${name}${query}`;
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/apply-patch+yaml' };
  const { status, body } = await new Promise<{ status: number; body: string }>((resolve, reject) => {
    request(url, { method, headers, ca, agent: false, signal: AbortSignal.timeout(TIMEOUT_MS) }, (response) => {
      text(response).then((received) => resolve({ status: response.statusCode ?? 0, body: received }), reject);
    })
      .on('error', reject)
      .end(secret && JSON.stringify(secret));
  }).catch(({ message }: Error) => {
    throw failed(`${server} doesn't answer (${message})`);
  });
  if (status === 404 && method === 'GET') return undefined;
  if (status !== 200 && status !== 201) throw failed(`Kubernetes answers ${status} ${body.replace(/\s+/g, ' ')}`);
  return body;
}

function recoded(files: SecretFiles, from: BufferEncoding, to: BufferEncoding): SecretFiles {
  return Object.fromEntries(Object.entries(files).map(([key, value]) => [key, Buffer.from(value, from).toString(to)]));
}
