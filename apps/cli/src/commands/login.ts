import { resolve } from 'node:path';
import type { Caller } from '@synod/client';
import { decodeText, option, readConfigFile, type UsageCommand } from '@synod/config';
import { CliError } from '../errors/failure.js';
import { checked, withExamples } from '../flags/flags.js';
import { readAll } from '../io/io.js';
import { localTime } from '../output/times.js';
import { CONTEXT_NAME } from '../session/contexts.js';
import { KEYS_OF_FILE, type CliSession } from '../session/session.js';

const contextName = checked('the name', option.string({ summary: '', ...CONTEXT_NAME }));
const MAX_TOKEN_BYTES = 4_096;

/** Which cluster the commands go to, and as whom. */
export function addLoginCommands(root: UsageCommand, session: CliSession): void {
  const login = root
    .command('login')
    .summary('save the address, certificates and token of a cluster')
    .description(
      'Checks the token, and saves it with the flags of the connection as a context in ~/.config/synod, which later commands use. ' +
        'Without --token and SYNOD_TOKEN it is asked for, or read from standard input.',
    )
    .argument('[name]', 'of the context; default: the one in use for these addresses, else default', contextName);
  withExamples(login, [
    ['synod login prod --address a:7401 --tls-ca ca.pem --tls-cert ann.pem --tls-key ann.key', 'asks for the token'],
  ]);
  login.action((name?: string) => logIn(root, session, name));

  const logout = root
    .command('logout')
    .summary('forget a context; its token stays valid')
    .argument('[name]', 'default: the current one');
  withExamples(logout, [['synod logout', 'commands go to the cluster on this machine again']]);
  logout.action(async (given?: string) => {
    const name = given ?? session.globals.context ?? session.contexts.current() ?? 'default';
    session.contexts.remove(name);
    await session.show({ context: name }, () => `the context ${name} is forgotten\n`);
  });

  const whoami = root.command('whoami').summary('show who the cluster takes you for');
  withExamples(whoami, [['synod whoami --output json', 'an object: access, principal, token with role and queues']]);
  whoami.action(async () => session.show(await session.client.access.caller(), callerText));

  addContextCommand(root, session);
}

function addContextCommand(root: UsageCommand, session: CliSession): void {
  const context = root.command('context').summary('choose among the clusters that login has saved');
  const list = context.command('list').summary('list them');
  withExamples(list, [['synod context list', 'the current one has a star']]);
  list.action(async () => {
    const { contexts } = session;
    const rows = contexts.names().map((name) => ({
      name,
      current: name === contexts.current(),
      addresses: [readConfigFile(contexts.fileOf(name), KEYS_OF_FILE).get('address')?.value ?? []].flat() as string[],
    }));
    await session.showList(
      rows,
      [
        { title: 'context', value: ({ name, current }) => (current ? `${name} *` : name) },
        { title: 'addresses', value: ({ addresses }) => addresses.join(',') },
      ],
      'no contexts: synod login makes one',
    );
  });
  const use = context.command('use').summary('make one the current one').argument('<name>', 'of the context');
  withExamples(use, [['synod context use prod', 'from now on; for one command, add --context prod to it']]);
  use.action(async (name: string) => {
    await session.contexts.use(name);
    await session.show({ context: name }, () => `the context is ${name}\n`);
  });
}

async function logIn(root: UsageCommand, session: CliSession, given: string | undefined): Promise<void> {
  const { io, contexts } = session;
  if (root.getOptionValue('token') === undefined && !io.env['SYNOD_TOKEN']) {
    const typed = io.askHidden
      ? await io.askHidden('token (none for an open cluster): ')
      : decodeText(await readAll(io.stdin, MAX_TOKEN_BYTES), 'standard input');
    if (typed.trim() !== '') session.useToken(typed.trim());
  }
  const { address, token, tlsCert, tlsKey, tlsCa, insecure, context } = session.globals;
  const caller = await session.client.access.caller();
  if (token !== undefined && caller.token === undefined) {
    throw new CliError(
      'tokenUnknown',
      'this token is not valid for this cluster, which is open: give another, or none',
    );
  }
  const name = given ?? context ?? 'default';
  const files = Object.entries({ 'tls-cert': tlsCert, 'tls-key': tlsKey, 'tls-ca': tlsCa });
  await contexts.save(name, {
    address,
    ...Object.fromEntries(files.flatMap(([key, file]) => (file ? [[key, resolve(file)]] : []))),
    ...(insecure ? { insecure } : {}),
    ...(token === undefined ? {} : { token }),
  });
  await contexts.use(name);
  await session.show({ context: name, ...caller }, (shown) => `the context is ${name}: ${callerText(shown)}`);
}

function callerText({ access, principal, token }: Caller): string {
  const open = access === 'open' ? '; the cluster is open, and needs no token' : '';
  if (token === undefined) return `${principal || 'not known'}${open}\n`;
  const queues = token.queues.length === 0 ? 'all queues' : `queues ${token.queues.join(', ')}`;
  const end = token.expiresAtMs === undefined ? '' : `, until ${localTime(token.expiresAtMs)}`;
  return `${principal}, role ${token.role}, ${queues}${end}${open}\n`;
}
