import { resolve } from 'node:path';
import { SynodClientError, type Caller } from '@synod/client';
import { decodeText, option, readConfigFile, UsageError, type UsageCommand } from '@synod/config';
import { CliError } from '../../errors/failure.js';
import { checked, withExamples } from '../../flags/flags.js';
import { readAll } from '../../io/io.js';
import { localTime } from '../../output/times.js';
import { CONTEXT_NAME } from '../../session/contexts.js';
import { KEYS_OF_FILE, type CliSession, type ContextFile } from '../../session/session.js';
import { signIn, type SignInFlags } from '../../sso/sign-in.js';

const contextName = checked('the name', option.string({ summary: '', ...CONTEXT_NAME }));
const MAX_TOKEN_BYTES = 4_096;
const SIGN_OUT_DEADLINE_MS = 5_000;

interface LoginFlags extends SignInFlags {
  readonly sso?: boolean;
}

/** Adds the commands that select a cluster and an identity: login, logout, whoami and context. */
export function addLoginCommands(root: UsageCommand, session: CliSession): void {
  const login = root
    .command('login')
    .summary('save the address, certificates and token of a cluster')
    .description(
      'Verifies the token and saves it, with the connection flags, as a context in ~/.config/synod. Later ' +
        'commands use that context. Without --sso, a token or an identity token file, prompts for the token or ' +
        'reads it from standard input.',
    )
    .option('--sso', "sign in with your company's account, in the browser")
    .option('--provider <name>', 'with --sso: the provider, if the cluster has several')
    .option('--device', 'with --sso: confirm a code on another device (default over SSH)')
    .option('--no-device', 'with --sso: use a browser on this host, even over SSH')
    .argument(
      '[name]',
      'name of the context (default: the context in use for these addresses, otherwise "default")',
      contextName,
    );
  withExamples(login, [
    ['synod login prod --sso --address a:7701 --tls-ca ca.pem', 'sign in, and save the context prod'],
    [
      'synod login prod --address a:7401 --tls-ca ca.pem --tls-cert ann.pem --tls-key ann.key',
      'prompt for the token and save the context prod',
    ],
  ]);
  login.action((name: string | undefined, flags: LoginFlags) => logIn(root, session, name, flags));

  const logout = root
    .command('logout')
    .summary('remove a saved context; a session ends, but a token stays valid')
    .argument('[name]', 'name of the context (default: the current one)');
  withExamples(logout, [['synod logout', 'later commands use the local cluster again']]);
  logout.action(async (given?: string) => {
    const name = given ?? session.globals.context ?? session.contexts.current() ?? 'default';
    const saved = savedSession(session, name);
    if (saved !== undefined) await signOut(session, saved, 'the session');
    session.contexts.remove(name);
    await session.show({ context: name }, () => `the context ${name} is forgotten\n`);
  });

  const whoami = root.command('whoami').summary('show your identity and role in the cluster');
  withExamples(whoami, [
    ['synod whoami --output json', 'print an object with access, principal, and token (with role and queues)'],
  ]);
  whoami.action(async () => session.show(await session.client.access.caller(), callerText));

  addContextCommand(root, session);
}

function addContextCommand(root: UsageCommand, session: CliSession): void {
  const context = root.command('context').summary('list and switch between the clusters saved by login');
  const list = context.command('list').summary('list saved contexts');
  withExamples(list, [['synod context list', 'the current context is marked with *']]);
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
  const use = context.command('use').summary('set the current context').argument('<name>', 'name of the context');
  withExamples(use, [['synod context use prod', 'switch to prod; for a single command, pass --context prod instead']]);
  use.action(async (name: string) => {
    await session.contexts.use(name);
    await session.show({ context: name }, () => `the context is ${name}\n`);
  });
}

async function logIn(
  root: UsageCommand,
  session: CliSession,
  given: string | undefined,
  { sso, ...flags }: LoginFlags,
): Promise<void> {
  const { io, contexts } = session;
  const hasToken = root.getOptionValue('token') !== undefined || Boolean(io.env['SYNOD_TOKEN']);
  const hasIdentityFile = root.getOptionValue('identityTokenFile') !== undefined || io.env['SYNOD_IDENTITY_TOKEN_FILE'];
  if (!sso && Object.keys(flags).length > 0)
    throw new UsageError({ code: 'invalidCombination', option: '--sso' }, '--provider and --device need --sso');
  if (sso) {
    session.useToken((await signIn(session, flags)).token);
    if (io.env['SYNOD_TOKEN'] || hasIdentityFile)
      session.note('SYNOD_TOKEN and SYNOD_IDENTITY_TOKEN_FILE take precedence over this session: unset them');
  } else if (!hasToken && !hasIdentityFile) {
    const typed = io.askHidden
      ? await io.askHidden('token (none for an open cluster): ')
      : decodeText(await readAll(io.stdin, MAX_TOKEN_BYTES), 'standard input');
    if (typed.trim() !== '') session.useToken(typed.trim());
  }
  const { address, token, identityTokenFile, tlsCert, tlsKey, tlsCa, insecure, context } = session.globals;
  const caller = await session.client.access.caller();
  if (token !== undefined && caller.token === undefined) {
    throw new CliError(
      'tokenUnknown',
      'this token is not valid for this cluster, which is open: give another, or none',
    );
  }
  const name = given ?? context ?? 'default';
  const files = Object.entries({
    'tls-cert': tlsCert,
    'tls-key': tlsKey,
    'tls-ca': tlsCa,
    'identity-token-file': !token && identityTokenFile,
  });
  const options = {
    address,
    ...Object.fromEntries(files.flatMap(([key, file]) => (file ? [[key, resolve(file)]] : []))),
    ...(insecure ? { insecure } : {}),
    ...(token === undefined ? {} : { token }),
  };
  const replaced = replacedSession(session, name);
  await contexts.save(name, options, { isSession: token !== undefined && caller.token?.provider !== undefined });
  await contexts.use(name);
  if (replaced !== undefined && replaced.get('token')?.value !== token) {
    await signOut(session, replaced, 'the earlier session of this context');
  }
  await session.show({ context: name, ...caller }, (shown) => `the context is ${name}: ${callerText(shown)}`);
}

/** Returns a context's file if its token is a session. */
function savedSession({ contexts }: CliSession, name: string): ContextFile | undefined {
  return contexts.isSession(name) ? readConfigFile(contexts.fileOf(name), KEYS_OF_FILE) : undefined;
}

/** Returns the session that a login replaces. A login also repairs a context whose file can't be read. */
function replacedSession(session: CliSession, name: string): ContextFile | undefined {
  if (!session.contexts.names().includes(name)) return undefined;
  try {
    return savedSession(session, name);
  } catch (error) {
    session.note(`the earlier session of this context lasts until it expires: ${(error as Error).message}`);
    return undefined;
  }
}

/** Ends the session in a context's file. The command goes on all the same if that cluster doesn't answer at once. */
async function signOut(session: CliSession, file: ContextFile, description: string): Promise<void> {
  try {
    session.useContext(file);
    await session.client.sso.signOut({ deadlineMs: SIGN_OUT_DEADLINE_MS });
  } catch (error) {
    if (error instanceof SynodClientError && error.code === 'unauthenticated') return;
    session.note(`${description} lasts until it expires, because it could not be ended: ${(error as Error).message}`);
  }
}

function callerText({ access, principal, token }: Caller): string {
  const open = access === 'open' ? '; the cluster is open, and needs no token' : '';
  if (token === undefined) return `${principal || 'not known'}${open}\n`;
  const queues = token.queues.length === 0 ? 'all queues' : `queues ${token.queues.join(', ')}`;
  const end = token.expiresAtMs === undefined ? '' : `, until ${localTime(token.expiresAtMs)}`;
  return `${principal}, role ${token.role}, ${queues}${end}${open}\n`;
}
