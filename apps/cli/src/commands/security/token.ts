import type { AccessToken, NewToken, TokenRole } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { TOKEN_TTL_MAX_MS, ENUM_NAMES } from '@synod/wire';
import { checked, withExamples, words } from '../../flags/flags.js';
import type { Column } from '../../output/table.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { addTokenPrintCommand } from './token-print.js';

const role = option.choice({ summary: '', choices: Object.keys(ENUM_NAMES.TokenRole) as [TokenRole, ...TokenRole[]] });
const lifetime = option.durationMs({ summary: '', minMs: 1_000, maxMs: TOKEN_TTL_MAX_MS });

interface CreateFlags {
  readonly role: TokenRole;
  readonly name?: string;
  readonly queue?: string[];
  readonly ttl?: number;
}

const COLUMNS: readonly Column<AccessToken>[] = [
  { title: 'id', value: ({ id }) => id },
  { title: 'name', value: ({ name }) => name, shrinks: true },
  { title: 'role', value: (token) => token.role },
  { title: 'queues', value: ({ queues }) => queues.join(',') || '(all)', shrinks: true },
  { title: 'state', value: ({ state }) => state },
  { title: 'ends', value: ({ expiresAtMs }) => localTime(expiresAtMs) },
  { title: 'made by', value: ({ createdBy }) => createdBy || '-', shrinks: true, dispensable: 0 },
];

export function addTokenCommand(root: UsageCommand, session: CliSession): void {
  const token = root.command('token').summary('create, list and revoke access tokens');
  addTokenPrintCommand(token, session);
  const create = token
    .command('create')
    .summary('create an access token and print it once')
    .description(
      'Creates an access token. A reader has read-only access. A runner can also trigger schedules. ' +
        'A submitter can also submit and change jobs and ' +
        'schedules. An operator can also configure queues, drain workers and read the audit log. An admin can also ' +
        'manage tokens, members and backups. A worker can only run handlers.',
    )
    .requiredOption('--role <role>', Object.keys(ENUM_NAMES.TokenRole).join(', '), checked('--role', role))
    .option('--name <name>', 'name of the token in the audit log (default: its role)')
    .option('--queue <name,…>', 'restrict the token to these queues (default: all queues)', words)
    .option(
      '--ttl <duration>',
      'lifetime of the token, such as 90d (default: valid until revoked)',
      checked('--ttl', lifetime),
    );
  withExamples(create, [
    [
      'synod token create --role submitter --name deploy --queue builds --ttl 90d',
      'create a token for a deployment script',
    ],
    ['synod token create --role reader --output json', 'print an object with token and id'],
  ]);
  create.action(async ({ role, name, queue, ttl }: CreateFlags) => {
    // An unset shell variable can make `--queue` empty, and an empty list would create a token for all queues. To
    // prevent that, send an empty queue name, which the cluster rejects.
    const queues = queue?.length === 0 ? [''] : queue;
    const request = { role, name, queues: queues ?? [], ttlMs: ttl ?? 0 };
    await showOnce(session, await session.client.access.createToken(request));
  });

  const bootstrap = token
    .command('bootstrap')
    .summary('create an admin token without an existing token')
    .description(
      'Use this for the first token, or when all tokens are lost. Run it on the host of a running coordinator, as ' +
        'a user who can write to its data directory. The action is recorded in the audit log.',
    )
    .requiredOption('--data <dir>', 'data directory of the coordinator');
  withExamples(bootstrap, [
    ['synod token bootstrap --data /var/lib/synod | synod login', 'create a token and save it for later commands'],
  ]);
  bootstrap.action(async ({ data }: { readonly data: string }) =>
    showOnce(session, await session.client.access.bootstrapToken(data)),
  );

  const list = token.command('list').summary('list tokens, without their secrets');
  withExamples(list, [['synod token list', 'includes expired and revoked tokens']]);
  list.action(async () => session.showList(await session.client.access.tokens(), COLUMNS, 'no tokens'));

  const revoke = token
    .command('revoke')
    .summary('revoke a token immediately; its jobs and schedules continue')
    .argument('<id>', 'id of the token, as shown by `synod token list`');
  withExamples(revoke, [
    ['synod token revoke ID', 'afterwards, synod audit --by ID shows what the token was used for'],
  ]);
  revoke.action(async (id: string) => {
    await session.client.access.revokeToken(id);
    await session.show({ id }, () => `token ${id} is revoked\n`);
  });
}

async function showOnce(session: CliSession, created: NewToken): Promise<void> {
  await session.show(created, ({ token }) => `${token}\n`);
  if (!session.structured) session.note(`its id is ${created.id}; the token is shown this once`);
}
