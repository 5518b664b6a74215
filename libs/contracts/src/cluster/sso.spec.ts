import type { SsoProvider } from '@synod/jobs';
import type { WireSsoProvider, WireSsoRule } from '@synod/wire';
import { ContractError } from '../errors/errors.js';
import { setSsoFromWire } from './sso.js';

const RULE: WireSsoRule = {
  claims: { groups: 'a' },
  role: 'TOKEN_ROLE_READER',
  queues: [],
  allQueues: true,
  ttlMs: '0',
};
const PROVIDER: WireSsoProvider = {
  name: 'company',
  issuer: 'https://login.example.com',
  audience: 'synod',
  rules: [RULE],
  clientSecret: '',
  scopes: [],
  ca: '',
  jwksUri: '',
  jwks: '',
  inCluster: false,
  for: 'SSO_USERS_UNSPECIFIED',
};

function set(change: Partial<WireSsoProvider>, present: readonly SsoProvider[] = []): readonly SsoProvider[] {
  const command = setSsoFromWire({ providers: [{ ...PROVIDER, ...change }], disable: false }, present);
  return command.type === 'setSso' ? command.providers : [];
}

describe('the settings of single sign-on', () => {
  it.each<[string, Partial<WireSsoProvider>, string]>([
    ['plain HTTP beyond loopback', { issuer: 'http://login.example.com' }, 'issuer'],
    ['a host that only begins like loopback', { issuer: 'http://127.0.0.1.example.com' }, 'issuer'],
    ['a discovery document as the issuer', { issuer: 'https://a.example/.well-known/openid-configuration' }, 'issuer'],
    ['a private key', { jwks: '{"keys": [{"kty": "EC", "d": "x"}]}' }, 'jwks'],
    ['two sources of keys', { jwksUri: 'https://a.example/keys', inCluster: true }, 'jwks'],
    ['people, but no discovery document', { for: 'SSO_USERS_PEOPLE', inCluster: true }, 'for'],
    ['users that only a later version knows', { for: 7 as never }, 'for'],
    ['a pointer into the audience alone', { rules: [{ ...RULE, claims: { '/aud/0': 'synod' } }] }, 'claims'],
    ['no rule', { rules: [] }, 'rules'],
    ['a rule without claims', { rules: [{ ...RULE, claims: {} }] }, 'claims'],
    [
      'a rule that everybody matches',
      { rules: [{ ...RULE, claims: { aud: 'synod', '/email_verified': 'true' } }] },
      'claims',
    ],
    ['a rule with an empty list of queues', { rules: [{ ...RULE, allQueues: false }] }, 'queues'],
    [
      'an admin of some queues',
      { rules: [{ ...RULE, role: 'TOKEN_ROLE_ADMIN', queues: ['a'], allQueues: false }] },
      'queues',
    ],
  ])('are refused with %s', (_what, change, field) => {
    expect(() => set(change)).toThrow(`.${field}`);
  });

  it('are not removed by an empty list', () => {
    expect(() => setSsoFromWire({ providers: [], disable: false }, [])).toThrow(ContractError);
  });

  it('keep a hidden client secret, but never for another issuer', () => {
    const present = set({ clientSecret: 'secret' });
    expect(set({ clientSecret: '(hidden)' }, present)).toMatchObject([{ clientSecret: 'secret' }]);
    expect(() => set({ clientSecret: '(hidden)', issuer: 'https://other.example' }, present)).toThrow('.client_secret');
  });
});
