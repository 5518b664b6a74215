import { join } from 'node:path';
import { AUTHORITY_LIFETIME_MS, CERTIFICATE_LIFETIME_MS, PROCESS_ROLES, type ProcessRole } from '@synod/base';
import type { Certificate, CertificateRequest } from '@synod/certificates';
import { option, type UsageCommand } from '@synod/config';
import { CliError } from '../errors/failure.js';
import { checked, withExamples, words } from '../flags/flags.js';
import type { CliSession } from '../session/session.js';
import {
  certificateFiles,
  flagsOf,
  readAuthority,
  refuseOther,
  refuseToReplace,
  writeCertificate,
  writeFiles,
} from '../tls/tls-files.js';
import { checkedSubject } from '../tls/tls-subject.js';
import { addTlsJoinCommand } from './tls-join.js';

const lifetime = option.durationMs({ summary: '', minMs: 60_000, maxMs: AUTHORITY_LIFETIME_MS });
const role = option.choice({ summary: '', choices: PROCESS_ROLES });

/** Certificates without another tool. */
export function addTlsCommand(root: UsageCommand, session: CliSession): void {
  const tls = root
    .command('tls')
    .summary('make certificates')
    .description('Makes the certificates with which the processes of a cluster know each other.');
  addInitCommand(tls, session);
  addIssueCommand(tls, session);
  addTlsJoinCommand(tls, session);
}

function addInitCommand(tls: UsageCommand, session: CliSession): void {
  const command = tls
    .command('init')
    .summary('make an authority')
    .description(
      'Makes an authority, good for ten years: ca.pem, which every process gets, and ca.key, which signs certificates. Whoever has ca.key can be ' +
        'any process of the cluster: keep it away from the hosts that run jobs.',
    )
    .requiredOption('--out <dir>', 'where the files go; made if it isn’t there');
  withExamples(command, [['synod tls init --out ca', 'ca/ca.pem and ca/ca.key']]);
  command.action(async ({ out }: { out: string }) => {
    const cert = join(out, 'ca.pem');
    const key = join(out, 'ca.key');
    await refuseToReplace(cert);
    await refuseToReplace(key);
    // Loaded when it is needed: it would slow down the start of every other command.
    const { createAuthority } = await import('@synod/certificates');
    const authority = await createAuthority(AUTHORITY_LIFETIME_MS);
    await writeFiles(out, { 'ca.key': authority.key, 'ca.pem': authority.cert });
    const made = { cert, key, expiresAtMs: authority.expiresAtMs };
    await session.show(made, () => `${cert} is for every process; ${key} signs certificates: keep it secret\n`);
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
    .summary('make the certificate of a process')
    .description(
      'Makes a certificate and its key, and puts the authority beside them: what --tls-cert, --tls-key and --tls-ca want. The certificate says what the ' +
        'process is and which, and others take it for nothing else. Run it again before the certificate ends: processes that run read the new files.',
    )
    .requiredOption('--ca <dir>', 'the directory of `synod tls init`')
    .requiredOption(
      '--role <role>',
      `${PROCESS_ROLES.join(', ')} (people, and programs that submit jobs)`,
      checked('--role', role),
    )
    .requiredOption(
      '--name <name>',
      'its --id; for a client any name. An agent’s may end in *, for all workers whose names begin so',
    )
    .option('--host <host,…>', 'names and IP addresses at which others reach a coordinator or registry', words)
    .requiredOption('--out <dir>', 'where the files go; made if it isn’t there')
    .option('--ttl <duration>', 'how long it is good; default 365d', checked('--ttl', lifetime));
  withExamples(command, [
    [
      'synod tls issue --ca ca --role coordinator --name c1 --host a.example.org,10.0.0.1 --out a',
      'a/c1.pem, a/c1.key, a/ca.pem',
    ],
    ['synod tls issue --ca ca --role agent --name w1 --out a', 'an agent listens on nothing, and needs no --host'],
    ['synod tls issue --ca ca --role client --name ann --out ann', 'for the command line of a person'],
  ]);
  command.action(async (flags: IssueFlags) => {
    const subject = checkedSubject(flags.role, flags.name, flags.host);
    const authority = await readAuthority(flags.ca);
    const files = certificateFiles(flags.out, subject.name);
    await refuseOther(files.cert, subject);
    const issued = await issue(authority, { ...subject, validForMs: flags.ttl ?? CERTIFICATE_LIFETIME_MS }, flags.ca);
    await writeCertificate(files, { ...issued, ca: authority.cert });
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
