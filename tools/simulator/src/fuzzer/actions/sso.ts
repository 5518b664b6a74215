import type { SignIn, SsoRule, SsoUsers } from '@synod/jobs';
import type { Situation } from '../drawing/situation.js';
import { QUEUES, TOKENS } from '../world.js';
import { commandAction } from './action-type.js';
import type { ActionTypes } from './action-type.js';

const ISSUER = 'https://login.example.com';
const SUBJECTS = ['ann', 'bob'];
const SESSION_IDS = [...TOKENS, 's1', 's2'];
const RULES: readonly SsoRule[] = [
  { claims: { groups: 'data' }, role: 'submitter', queues: [QUEUES[0]], ttlMs: 5_000 },
  { claims: { groups: 'staff' }, role: 'operator', queues: [], ttlMs: 60_000 },
  { claims: { sub: 'bob' }, role: 'worker', queues: [], ttlMs: 60_000 },
];

/** The commands of single sign-on. Their RPC handlers call providers, and are left out. */
export const SSO_ACTIONS: ActionTypes = {
  setSso: commandAction(0.2, (situation) => {
    const { dice } = situation;
    const settings = { clientSecret: '', scopes: ['email'], ca: '', jwksUri: '', jwks: '', inCluster: false };
    const rules = dice.subset(RULES);
    const provider = {
      name: 'company',
      issuer: ISSUER,
      audience: 'synod',
      rules,
      ...settings,
      ...someUsers(situation),
    };
    return { type: 'setSso', providers: rules.length === 0 ? [] : [provider] };
  }),

  startSession: commandAction(
    ({ view }) => (view.access.ssoProviders().length > 0 ? 1.5 : 0.1),
    (situation) => {
      const { dice, nowMs } = situation;
      const { role, queues, ttlMs } = dice.pick(RULES);
      const tokenId = dice.pick(SESSION_IDS);
      const signIn = someSignIn(situation);
      const token = {
        tokenId,
        name: signIn.subject,
        hash: `hash of ${tokenId}`,
        role,
        queues,
        expiresAtMs: nowMs + ttlMs,
      };
      return { type: 'startSession', token, signIn, ...someUsers(situation) };
    },
  ),

  renewSession: commandAction(
    ({ view }) => (view.access.sessions().length > 0 ? 2 : 0.1),
    (situation) => {
      const { dice, view, nowMs } = situation;
      const tokenId = dice.pick([dice.pick(SESSION_IDS), ...view.access.sessions().map((session) => session.tokenId)]);
      const own = dice.chance(0.8) ? view.access.token(tokenId)?.signIn : undefined;
      return { type: 'renewSession', tokenId, signIn: own ?? someSignIn(situation), expiresAtMs: nowMs + 60_000 };
    },
  ),

  revokeSessions: commandAction(0.1, ({ dice }) => ({
    type: 'revokeSessions',
    user: dice.pick(SUBJECTS),
    provider: dice.pick(['', 'company']),
  })),
};

function someUsers({ dice }: Situation): { readonly for?: SsoUsers } {
  if (dice.chance(0.2)) return {};
  return { for: dice.pick<SsoUsers>(['people', 'programs']) };
}

/** Usually names one of the present rules, and sometimes one that is gone. */
function someSignIn({ dice, view }: Situation): SignIn {
  const ruleIds = view.access.ssoProviders().flatMap((provider) => provider.ruleIds);
  const signIn = {
    provider: 'company',
    issuer: ISSUER,
    subject: dice.pick(SUBJECTS),
    ruleId: dice.pick([1, ...ruleIds]),
  };
  return dice.chance(0.4) ? { ...signIn, hadUnknownClaim: true } : signIn;
}
