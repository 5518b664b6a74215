import { SynodClient, SynodClientError, type AccessMode, type CallOptions } from '@synod/client';
import { LOCAL_CONSOLE_TOKEN_NAME } from '@synod/wire';
import type { ListedTokens } from './listing.js';

/** What it takes to give a starting local cluster its access mode and its tokens. */
export interface AccessSetup {
  readonly coordinators: readonly string[];
  readonly access: AccessMode;
  /** Data directory of the first coordinator. */
  readonly firstData: string;
  /** The owner's token that an earlier run of `synod dev` saved, if any. */
  readonly adminToken: string | undefined;
  /** Called with a new token for the owner, if the cluster requires tokens and no valid one was saved. */
  readonly keepToken: (adminToken: string) => void;
}

const OWNER_TOKEN_NAME = 'local';

/** Opens the cluster, or creates the console's token. The coordinators close an open cluster by themselves. */
export async function setUpAccess(setup: AccessSetup, token: string, options: CallOptions): Promise<ListedTokens> {
  return withClient(setup, token, async ({ access }) => {
    // A browser sends the console's cookie to every port of this host, so that token lasts only until the next start.
    for (const { id, name, state } of await access.tokens(options)) {
      if (name === LOCAL_CONSOLE_TOKEN_NAME && state === 'valid') await access.revokeToken(id, options);
    }
    if (setup.access === 'open') {
      if ((await access.caller(options)).access !== 'open') await access.set('open', options);
      return {};
    }
    // An operator can use the whole console, but can't create a token that outlasts this one.
    const forConsole = await access.createToken({ role: 'operator', name: LOCAL_CONSOLE_TOKEN_NAME }, options);
    return { token, consoleToken: forConsole.token };
  });
}

/** Returns the saved token if the cluster accepts it or needs none, and otherwise creates and saves a new one. */
export async function ownerToken(setup: AccessSetup, options: CallOptions): Promise<string> {
  const saved = setup.adminToken ?? '';
  try {
    await withClient(setup, saved, ({ access }) => access.tokens(options));
    return saved;
  } catch (error) {
    if (!(error instanceof SynodClientError) || error.code !== 'unauthenticated') throw error;
  }
  const first = await withClient(setup, '', ({ access }) => access.bootstrapToken(setup.firstData, options));
  return withClient(setup, first.token, async ({ access }) => {
    const { token } = await access.createToken({ role: 'admin', name: OWNER_TOKEN_NAME }, options);
    setup.keepToken(token);
    await access.revokeToken(first.id, options);
    return token;
  });
}

async function withClient<Result>(
  { coordinators }: AccessSetup,
  token: string,
  use: (client: SynodClient) => Promise<Result>,
): Promise<Result> {
  const client = new SynodClient({ addresses: coordinators, token });
  try {
    return await use(client);
  } finally {
    client.close();
  }
}
