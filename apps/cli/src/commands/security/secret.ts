import type { Secret } from '@synod/client';
import { UsageError, type UsageCommand } from '@synod/config';
import { withExamples } from '../../flags/flags.js';
import { readSecretValue } from '../../io/secret-value.js';
import type { Column } from '../../output/table.js';
import { localTime } from '../../output/times.js';
import type { CliSession } from '../../session/session.js';
import { addRekeyCommand } from './secret-rekey.js';

interface SetFlags {
  readonly queue?: readonly string[];
  readonly keepValue?: boolean;
}

const COLUMNS: readonly Column<Secret>[] = [
  { title: 'name', value: ({ name }) => name },
  { title: 'queues', value: ({ queues }) => queues.join(','), shrinks: true },
  { title: 'updated', value: ({ updatedAtMs }) => localTime(updatedAtMs) },
  { title: 'by', value: ({ updatedBy }) => updatedBy || '-', shrinks: true, dispensable: 1 },
  { title: 'key', value: ({ keyFingerprint }) => keyFingerprint, dispensable: 0 },
];

export function addSecretCommand(root: UsageCommand, session: CliSession): void {
  const secret = root
    .command('secret')
    .summary('keep passwords in the cluster, encrypted')
    .description(
      'A job gets a named secret with --secret VARIABLE=cluster:NAME, if the secret is granted to its queue. ' +
        'No command shows a value: see docs/using/secrets.md',
    );
  addSet(secret, session);

  const list = secret.command('list').summary('list the secrets and their queues, without their values');
  withExamples(list, [['synod secret list', 'also shows when each secret was last set, and by whom']]);
  list.action(async () => {
    const none = 'no secrets; create one with synod secret set NAME --queue QUEUE';
    await session.showList(await session.client.secrets.list(), COLUMNS, none);
  });

  const remove = secret.command('delete').summary('delete a secret').argument('<name>', 'name of the secret');
  withExamples(remove, [['synod secret delete db-password', 'jobs that refer to it fail instead of starting']]);
  remove.action(async (name: string) => {
    const { warnings } = await session.client.secrets.delete(name);
    await session.show({ name, warnings }, () => `secret ${name} is deleted\n`);
    for (const warning of warnings) session.note(`warning: ${warning}`);
  });

  addRekeyCommand(secret, session);
}

function addSet(secret: UsageCommand, session: CliSession): void {
  const set = secret
    .command('set')
    .summary('create a secret, or replace its value or its queues')
    .description(
      'Reads the value from standard input, or asks for it without echo on a terminal. ' +
        'A byte-order mark is dropped, and so are the blank lines after a single line. Several lines keep theirs.',
    )
    .argument('<name>', 'name of the secret')
    .option(
      '--queue <name,…>',
      'the queues whose jobs may use the secret; repeatable (default: its present queues)',
      addQueues,
    )
    .option('--keep-value', 'read no value, and set only the queues')
    // The usual errors quote an extra argument or an unknown flag, and here either may be the value.
    .allowExcessArguments()
    .allowUnknownOption();
  withExamples(set, [
    ['synod secret set db-password --queue etl', 'ask for the value'],
    ['synod secret set deploy-key --queue builds < id_ed25519', 'take the value from a file'],
    ['synod secret set db-password --keep-value --queue etl,reports', 'grant it to a second queue'],
  ]);
  set.action(async (name: string, { queue: queues, keepValue }: SetFlags) => {
    if (set.args.length > 1 || name.startsWith('--') || name.includes('=')) throw valueAsArgument();
    if (keepValue && queues === undefined) {
      throw new UsageError({ code: 'invalidCombination', option: '--keep-value' }, '--keep-value needs --queue');
    }
    const update = { ...(queues && { queues }), ...(!keepValue && { value: await readSecretValue(session.io, name) }) };
    const { change, warnings } = await session.client.secrets.set(name, update);
    await session.show({ name, change, warnings }, () => `secret ${name} is ${change}\n`);
    for (const warning of warnings) session.note(`warning: ${warning}`);
  });
}

function valueAsArgument(): UsageError {
  return new UsageError(
    { code: 'unexpectedArgument' },
    "a secret's value is not an argument, because ps and the shell's history would show it: " +
      'give only the name, --queue or --keep-value, and type the value when asked or pass it on standard input',
  );
}

/** Keeps an empty name, which the cluster refuses, so that an unset shell variable doesn't go unnoticed. */
function addQueues(text: string, earlier: readonly string[] = []): readonly string[] {
  return [...earlier, ...text.split(',').map((queue) => queue.trim())];
}
