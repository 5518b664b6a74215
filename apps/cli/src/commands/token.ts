import type { AccessToken, NewToken, TokenRole } from '@synod/client';
import { option, type UsageCommand } from '@synod/config';
import { TOKEN_TTL_MAX_MS, WORDS } from '@synod/wire';
import { checked, withExamples, words } from '../flags/flags.js';
import type { Column } from '../output/table.js';
import { localTime } from '../output/times.js';
import type { CliSession } from '../session/session.js';

const role = option.choice({ summary: '', choices: Object.keys(WORDS.TokenRole) as [TokenRole, ...TokenRole[]] });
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
  const token = root.command('token').summary('make, list and revoke the tokens of people and programs');
  const create = token
    .command('create')
    .summary('make a token, and print it once')
    .description(
      'A reader looks. A submitter also submits and changes jobs and schedules. An operator also sets queues, drains workers and reads the audit. ' +
        'An admin also has tokens, members and backups. A worker runs handlers, and nothing else.',
    )
    .requiredOption('--role <role>', Object.keys(WORDS.TokenRole).join(', '), checked('--role', role))
    .option('--name <name>', 'what the audit calls it; default: its role')
    .option('--queue <name,…>', 'only for these queues; default: for all', words)
    .option(
      '--ttl <duration>',
      'how long it counts, such as 90d; default: until it is revoked',
      checked('--ttl', lifetime),
    );
  withExamples(create, [
    ['synod token create --role submitter --name deploy --queue builds --ttl 90d', 'for a program'],
    ['synod token create --role reader --output json', 'an object: token, id'],
  ]);
  create.action(async ({ role, name, queue, ttl }: CreateFlags) => {
    // An empty variable of a script must not make a token for all queues.
    const queues = queue?.length === 0 ? [''] : queue;
    await showOnce(session, await session.client.access.createToken({ role, name, queues, ttlMs: ttl }));
  });

  const bootstrap = token
    .command('bootstrap')
    .summary('make an admin’s token without having one')
    .description(
      'For the first token, or when all are lost. Run it on the host of a running coordinator, as a user who can write its data directory. The audit records it.',
    )
    .requiredOption('--data <dir>', 'data directory of that coordinator');
  withExamples(bootstrap, [['synod token bootstrap --data .synod/c1 | synod login', 'and keep it for later commands']]);
  bootstrap.action(async ({ data }: { readonly data: string }) =>
    showOnce(session, await session.client.access.bootstrapToken(data)),
  );

  const list = token.command('list').summary('list tokens, without their secrets');
  withExamples(list, [['synod token list', 'also those that have ended']]);
  list.action(async () => session.showList(await session.client.access.tokens(), COLUMNS, 'no tokens'));

  const revoke = token
    .command('revoke')
    .summary('end a token at once; its jobs and schedules go on')
    .argument('<id>', 'as `synod token list` shows it');
  withExamples(revoke, [['synod token revoke ID', 'then synod audit --by ID shows what it did']]);
  revoke.action(async (id: string) => {
    await session.client.access.revokeToken(id);
    await session.show({ id }, () => `token ${id} is revoked\n`);
  });
}

async function showOnce(session: CliSession, made: NewToken): Promise<void> {
  await session.show(made, ({ token }) => `${token}\n`);
  if (!session.structured) session.note(`its id is ${made.id}; the token is shown this once`);
}
