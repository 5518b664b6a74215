import type { UsageCommand } from '@synod/config';
import { withExamples, words } from '../../flags/flags.js';
import type { CliSession } from '../../session/session.js';
import { orderCertificate } from '../../tls/order-certificate.js';
import { readJoinToken, JOIN_TOKEN_HELP } from '../../tls/read-join-token.js';
import {
  certificateFiles,
  checkReplacedAuthority,
  flagsOf,
  ensureDirectory,
  refuseOther,
  subjectsIn,
  writeCertificate,
} from '../../tls/tls-files.js';
import { NAME_HELP, subjectHere } from '../../tls/tls-subject.js';

interface JoinFlags {
  readonly out: string;
  readonly name?: string;
  readonly host?: readonly string[];
}

export function addTlsJoinCommand(tls: UsageCommand, session: CliSession): void {
  const command = tls
    .command('join')
    .summary('exchange a join token for a certificate')
    .description(
      'Generates a private key on this host, and asks the coordinator that issued the join token to sign a ' +
        "certificate for it, valid for one year. If --out holds exactly one certificate for the token's role, that " +
        'certificate is renewed with the same name and hosts.',
    )
    .argument('<join-token>', JOIN_TOKEN_HELP)
    .requiredOption('--out <dir>', 'output directory; created if missing')
    .option('--name <name>', NAME_HELP)
    .option(
      '--host <host,…>',
      "DNS names and IP addresses of a coordinator or registry (default: this host's name)",
      words,
    );
  withExamples(command, [['synod tls join TOKEN --name w1 --out tls', 'write tls/w1.pem, tls/w1.key and tls/ca.pem']]);
  command.action(async (text: string, { out, name, host }: JoinFlags) => {
    const joinToken = await readJoinToken(text, session.io);
    // Run all local checks first, so that a failure doesn't waste a use of the join token.
    await ensureDirectory(out);
    const existing = (await subjectsIn(out)).filter(
      (it) => it.role === joinToken.role && it.name === (name ?? it.name),
    );
    const renewed = existing.length === 1 ? existing[0] : undefined;
    const subject = subjectHere(joinToken.role, name ?? renewed?.name, host ?? renewed?.hosts);
    const files = certificateFiles(out, subject.name);
    await refuseOther(files, subject);
    const delivery = await orderCertificate(joinToken, subject);
    const warning = await checkReplacedAuthority(files, delivery.ca);
    await writeCertificate(files, delivery);
    if (warning !== undefined) session.note(warning);
    const { expiresAtMs, coordinators } = delivery;
    await session.show({ ...files, ...subject, expiresAtMs, coordinators }, flagsOf);
  });
}
