import type { UsageCommand } from '@synod/config';
import { withExamples, words } from '../flags/flags.js';
import type { CliSession } from '../session/session.js';
import { orderCertificate } from '../tls/order-certificate.js';
import { givenWord, WORD_HELP } from '../tls/read-join-token.js';
import {
  certificateFiles,
  flagsOf,
  makeDirectory,
  refuseOther,
  subjectsIn,
  writeCertificate,
} from '../tls/tls-files.js';
import { NAME_HELP, subjectHere } from '../tls/tls-subject.js';

interface JoinFlags {
  readonly out: string;
  readonly name?: string;
  readonly host?: readonly string[];
}

export function addTlsJoinCommand(tls: UsageCommand, session: CliSession): void {
  const command = tls
    .command('join')
    .summary('get a certificate from a cluster, for a join word')
    .description(
      'Makes a key on this host, and has the coordinator that gave the word sign a certificate for it, good for a year. Where --out has one ' +
        'certificate of the word’s role, that one is renewed, with its name and hosts.',
    )
    .argument('<word>', WORD_HELP)
    .requiredOption('--out <dir>', 'where the files go; made if it isn’t there')
    .option('--name <name>', NAME_HELP)
    .option(
      '--host <host,…>',
      'at which others reach a coordinator or registry; default: the name of this host',
      words,
    );
  withExamples(command, [['synod tls join WORD --name w1 --out tls', 'tls/w1.pem, tls/w1.key, tls/ca.pem']]);
  command.action(async (text: string, { out, name, host }: JoinFlags) => {
    const word = await givenWord(text, session.io);
    // All that can fail here does so before a use of the word is spent.
    await makeDirectory(out);
    const there = (await subjectsIn(out)).filter((it) => it.role === word.role && it.name === (name ?? it.name));
    const renewed = there.length === 1 ? there[0] : undefined;
    const subject = subjectHere(word.role, name ?? renewed?.name, host ?? renewed?.hosts);
    const files = certificateFiles(out, subject.name);
    await refuseOther(files.cert, subject);
    const delivery = await orderCertificate(word, subject);
    await writeCertificate(files, delivery);
    const { expiresAtMs, coordinators } = delivery;
    await session.show({ ...files, ...subject, expiresAtMs, coordinators }, flagsOf);
  });
}
