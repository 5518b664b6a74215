import { AUDIENCE, TokenIssuer } from '@synod/e2e';
import type { Api } from '../api.js';
import { forEachIndex } from '../large-state.js';
import type { Keep } from '../../peers/resources.js';
import type { Calls } from './context.js';

const SUBJECTS = 20;
const GROUPS = Array.from({ length: 1_000 }, (_, index) => `group-${index}`);

/** Starts a provider, and makes it the cluster's only one. Only its last rule matches anybody. */
async function setProvider(api: Api, keep: Keep): Promise<TokenIssuer> {
  const issuer = keep(await TokenIssuer.start());
  issuer.person = { sub: 'person', groups: GROUPS };
  const rules = [...GROUPS.slice(0, 499).map((group) => `other-${group}`), 'group-0'].map((groups) => ({
    claims: { groups },
    role: 'TOKEN_ROLE_READER' as const,
    allQueues: true,
  }));
  await api.call('SetSso', { providers: [{ name: 'company', issuer: issuer.url, audience: AUDIENCE, rules }] });
  return issuer;
}

/** The calls for single sign-on. The sessions of the first stay until `SetSso` ends them. */
export const SSO_CALLS = {
  async ExchangeToken({ send, api, keep, sizes }) {
    const issuer = await setProvider(api, keep);
    const tokens = await Promise.all(
      Array.from({ length: SUBJECTS }, (_, index) => issuer.sign({ sub: `program-${index}`, groups: 'group-0' })),
    );
    await forEachIndex(sizes.sessions, (index) =>
      api.call('ExchangeToken', { identityToken: tokens[index % SUBJECTS] ?? '' }),
    );
    await send('1,000 groups and 500 rules', { identityToken: await issuer.sign({ ...issuer.person }) });
  },
  GetSso: ({ send }) => send('500 rules', {}),
  ListSessions: ({ send }) => send('a full page', { pageSize: 1_000 }),
  ListSignInProviders: ({ send }) => send('one provider', {}),
  SignOut: ({ send }) => send('without a session', {}),
  RevokeSessions: ({ send }) => send('one subject', { user: 'program-0' }),
  SetSso: ({ send }) => send('ending all sessions', { disable: true }),
  async BeginSignIn({ send, api, keep }) {
    await setProvider(api, keep);
    await send('the device flow', { provider: 'company' });
  },
  async FinishSignIn({ send, api, keep }) {
    await setProvider(api, keep);
    const { handle } = await api.call('BeginSignIn', { provider: 'company' });
    await send('1,000 groups and 500 rules', { handle });
  },
} satisfies Partial<Calls>;
