import { join } from 'node:path';
import { AUTHORITY_LIFETIME_MS, CERTIFICATE_LIFETIME_MS, PROCESS_ROLES, type ProcessRole } from '@synod/base';
import type { Certificate, CertificateRequest } from '@synod/certificates';
import { option, type UsageCommand } from '@synod/config';
import { CliError } from '../../errors/failure.js';
import { checked, withExamples, words } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import {
  certificateFiles,
  checkReplacedAuthority,
  flagsOf,
  readAuthority,
  refuseOther,
  refuseToReplace,
  writeCertificate,
  writeFiles,
} from '../../tls/tls-files.js';
import { checkedSubject } from '../../tls/tls-subject.js';
import { addTlsJoinCommand } from './tls-join.js';
import { addTlsKubernetesCommand } from './tls-kubernetes.js';

const lifetime = option.durationMs({ summary: '', minMs: 60_000, maxMs: AUTHORITY_LIFETIME_MS });
const role = option.choice({ summary: '', choices: PROCESS_ROLES });

/** Adds `synod tls`, which creates certificates without an external tool. */
export function addTlsCommand(root: UsageCommand, session: CliSession): void {
  const tls = root
    .command('tls')
    .summary('create TLS certificates')
    .description('Creates the certificates that the processes of a cluster use to authenticate each other.');
  addInitCommand(tls, session);
  addIssueCommand(tls, session);
  addTlsJoinCommand(tls, session);
  addTlsKubernetesCommand(tls, session);
}

function addInitCommand(tls: UsageCommand, session: CliSession): void {
  const command = tls
    .command('init')
    .summary('create a certificate authority (CA)')
    .description(
      'Creates a certificate authority (CA), valid for ten years: ca.pem, which every process needs, and ca.key, ' +
        'which signs certificates. Anyone with ca.key can impersonate any process in the cluster, so keep it off ' +
        'the hosts that run jobs.',
    )
    .requiredOption('--out <dir>', 'output directory; created if missing');
  withExamples(command, [['synod tls init --out ca', 'write ca/ca.pem and ca/ca.key']]);
  command.action(async ({ out }: { out: string }) => {
    const cert = join(out, 'ca.pem');
    const key = join(out, 'ca.key');
    await refuseToReplace(cert);
    await refuseToReplace(key);
    // Imported lazily, because loading this library would slow down the start of every other command.
    const { createAuthority } = await import('@synod/certificates');
    const authority = await createAuthority(AUTHORITY_LIFETIME_MS);
    await writeFiles(out, { 'ca.key': authority.key, 'ca.pem': authority.cert });
    const created = { cert, key, expiresAtMs: authority.expiresAtMs };
    await session.show(created, () => `${cert} is for every process; ${key} signs certificates: keep it secret\n`);
  });
}

interface IssueFlags {
  readonly ca: string;
  readonly role: ProcessRole;
  readonly name: string;
  readonly host?: readonly string[];
  readonly out: string;
  readonly ttl?: number;
}

function addIssueCommand(tls: UsageCommand, session: CliSession): void {
  const command = tls
    .command('issue')
    .summary('issue a certificate for a process or user')
    .description(
      'Writes a certificate, its private key and a copy of the CA certificate: the files for --tls-cert, ' +
        '--tls-key and --tls-ca. The certificate states the role and name of the process, and is accepted for no ' +
        'other identity. To renew it, run the command again before it expires; running processes reload the files.',
    )
    .requiredOption('--ca <dir>', 'directory created by `synod tls init`')
    .requiredOption(
      '--role <role>',
      `role of the certificate: ${PROCESS_ROLES.join(', ')} (for users, and programs that submit jobs)`,
      checked('--role', role),
    )
    .requiredOption(
      '--name <name>',
      "the process's --id, or any name for a client; an agent name may end in * to cover all workers with that " +
        'prefix, and a coordinator name in -*',
    )
    .option('--host <host,…>', 'DNS names and IP addresses of a coordinator or registry', words)
    .requiredOption('--out <dir>', 'output directory; created if missing')
    .option('--ttl <duration>', 'lifetime of the certificate (default 365d)', checked('--ttl', lifetime));
  withExamples(command, [
    [
      'synod tls issue --ca ca --role coordinator --name c1 --host a.example.org,10.0.0.1 --out a',
      'write a/c1.pem, a/c1.key and a/ca.pem',
    ],
    [
      'synod tls issue --ca ca --role agent --name w1 --out a',
      'an agent accepts no connections, so it needs no --host',
    ],
    ['synod tls issue --ca ca --role client --name ann --out ann', 'issue a certificate for a CLI user'],
  ]);
  command.action(async (flags: IssueFlags) => {
    const subject = checkedSubject(flags.role, flags.name, flags.host);
    const authority = await readAuthority(flags.ca);
    const files = certificateFiles(flags.out, subject.name);
    await refuseOther(files, subject);
    const issued = await issue(authority, { ...subject, validForMs: flags.ttl ?? CERTIFICATE_LIFETIME_MS }, flags.ca);
    const warning = await checkReplacedAuthority(files, authority.cert);
    await writeCertificate(files, { ...issued, ca: authority.cert });
    if (warning !== undefined) session.note(warning);
    await session.show({ ...files, ...subject, expiresAtMs: issued.expiresAtMs }, flagsOf);
  });
}

async function issue(
  authority: Pick<Certificate, 'cert' | 'key'>,
  request: CertificateRequest,
  directory: string,
): Promise<Certificate> {
  const { issueCertificate } = await import('@synod/certificates');
  try {
    return await issueCertificate(authority, request);
  } catch (error) {
    const message = `ca.pem and ca.key in ${directory} can't sign certificates: ${(error as Error).message}`;
    throw new CliError('fileMalformed', message);
  }
}
