import { SynodClientError, type AccessToken, type SessionsRevocation } from '@synod/client';
import type { UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { toYaml } from '../../output/json.js';
import type { Column } from '../../output/table.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { readSsoFile, ssoFileContent } from '../../sso/sso-file.js';
import { counted } from '../../text/counted.js';

const COLUMNS: readonly Column<AccessToken>[] = [
  { title: 'id', value: ({ id }) => id },
  { title: 'name', value: ({ name }) => name, shrinks: true },
  { title: 'provider', value: ({ provider = '' }) => provider },
  { title: 'subject', value: ({ subject = '' }) => subject, shrinks: true, dispensable: 0 },
  { title: 'role', value: ({ role }) => role },
  { title: 'queues', value: ({ queues }) => queues.join(',') || '(all)', shrinks: true },
  { title: 'ends', value: ({ expiresAtMs }) => localTime(expiresAtMs) },
];

export function addSsoCommand(root: UsageCommand, session: CliSession): void {
  const sso = root.command('sso').summary('manage single sign-on: providers, rules and sessions');
  const set = sso
    .command('set')
    .summary('set the providers and their rules')
    .description(
      'Replaces all providers and rules with those of the file, so a provider that the file leaves out is removed. ' +
        'Ends each session that the new rules might decide differently. A file with "providers: {}" turns single sign-on off.',
    )
    .argument('<file>', 'YAML or JSON file; - reads stdin');
  withExamples(set, [['synod sso set sso.yaml', 'let the accounts that match a rule sign in']]);
  set.action((file: string) => setProviders(session, file));

  const show = sso.command('show').summary('print the providers and their rules, without client secrets');
  withExamples(show, [['synod sso show > sso.yaml', 'get a file to edit; sso set keeps a hidden secret']]);
  show.action(async () => {
    const content = ssoFileContent(await session.client.sso.get());
    await session.print(session.structured ? session.document(content) : Buffer.from(toYaml(content)));
  });

  const sessions = sso.command('sessions').summary('list who is signed in');
  withExamples(sessions, [['synod sso sessions', 'end a single one with synod token revoke ID']]);
  sessions.action(async () => session.showList(await session.client.sso.sessions(), COLUMNS, 'nobody is signed in'));

  const revoke = sso
    .command('revoke')
    .summary('end all sessions of one person or program')
    .description(
      'They can sign in again for as long as the provider and a rule admit them. The stored tokens that they have ' +
        'created stay valid, and are listed.',
    )
    .argument('<user>', 'name or subject, as shown by `synod sso sessions`')
    .option('--provider <name>', 'end only the sessions from this provider');
  withExamples(revoke, [['synod sso revoke ann@example.com', 'sign somebody out everywhere']]);
  revoke.action(async (user: string, { provider }: { readonly provider?: string }) => {
    await session.show(await session.client.sso.revokeSessions(user, { provider }), revocationText);
  });
}

async function setProviders(session: CliSession, path: string): Promise<void> {
  const file = await readSsoFile(session.io, path);
  const { sso } = session.client;
  const result = await (file.providers.length === 0 ? sso.disable() : sso.set(file.providers)).catch(
    (error: unknown) => {
      const [violation] = error instanceof SynodClientError ? error.facts.violations : [];
      throw violation ? file.errorAt(violation.field, violation.description) : error;
    },
  );
  const outcome =
    file.providers.length === 0 ? 'is off' : `has ${counted(file.providers.length, 'provider', 'providers')}`;
  for (const warning of result.warnings) session.note(`warning: ${warning}`);
  await session.show(result, (shown) => {
    const removed = shown.removedProviders.length === 0 ? '' : `removed ${shown.removedProviders.join(', ')}; `;
    return `single sign-on ${outcome}; ${removed}${endedText(shown)}`;
  });
}

function revocationText(revocation: SessionsRevocation): string {
  const lines = revocation.createdTokens.map(
    ({ id, name, role, createdBy }) => `  ${id}  ${name}, role ${role}, made by ${createdBy}\n`,
  );
  if (lines.length === 0) return endedText(revocation);
  const heading = `${counted(lines.length, 'token stays', 'tokens stay')} valid until you run synod token revoke ID:\n`;
  return endedText(revocation) + heading + lines.join('');
}

function endedText({ endedSessions }: { readonly endedSessions: number }): string {
  return `${counted(endedSessions, 'session', 'sessions')} ended\n`;
}
