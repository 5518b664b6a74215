import { AUTHORITY_LIFETIME_MS, CERTIFICATE_LIFETIME_MS, MEMBER_ID } from '@synod/base';
import { option, type UsageCommand } from '@synod/config';
import { checked, withExamples, words } from '../../flags/flags.js';
import { renewCertificateSecrets } from '../../kubernetes/certificate-secrets.js';
import { secretsOfOwnNamespace } from '../../kubernetes/secret-store.js';
import type { CliSession } from '../../session/session.js';

const lifetime = option.durationMs({ summary: '', minMs: 60_000, maxMs: AUTHORITY_LIFETIME_MS });
const name = option.string({ summary: '', pattern: MEMBER_ID, patternText: '1 to 64 of a-z, 0-9 and inner dashes' });

interface KubernetesFlags {
  readonly prefix: string;
  readonly host: readonly string[];
  readonly ttl?: number;
}

/** Adds `synod tls kubernetes`, with which the Helm chart creates and renews its certificates. */
export function addTlsKubernetesCommand(tls: UsageCommand, session: CliSession): void {
  const command = tls
    .command('kubernetes')
    .summary('create or renew the certificates of a cluster in Kubernetes Secrets')
    .description(
      'The Helm chart runs this in a pod. It issues new certificates into the Secrets PREFIX-coordinator-tls, ' +
        'PREFIX-agent-tls and PREFIX-client-tls of the pod’s namespace. The first run also creates the certificate ' +
        'authority in the Secret PREFIX-ca, which later runs keep.',
    )
    .requiredOption('--prefix <name>', 'start of the names of the Secrets and pods', checked('--prefix', name))
    .requiredOption('--host <host,…>', 'DNS names and IP addresses of the coordinators', words)
    .option('--ttl <duration>', 'lifetime of the certificates (default 365d)', checked('--ttl', lifetime));
  withExamples(command, [
    ['synod tls kubernetes --prefix synod --host synod.jobs.svc', 'write synod-coordinator-tls and the other Secrets'],
  ]);
  command.action(async ({ prefix, host: hosts, ttl: validForMs = CERTIFICATE_LIFETIME_MS }: KubernetesFlags) => {
    const store = await secretsOfOwnNamespace(session.io.env);
    const secrets = await renewCertificateSecrets(store, { prefix, hosts, validForMs });
    await session.show({ secrets }, () => `new certificates are in the Secrets ${secrets.join(', ')}\n`);
  });
}
