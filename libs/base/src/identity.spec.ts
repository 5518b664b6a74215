import { identityIn, identityUri, isIdentityName, mayActAs, ANONYMOUS } from './identity.js';

describe('the identity in a certificate', () => {
  it.each([
    ['URI:synod://agent/w1', { role: 'agent', name: 'w1' }],
    ['DNS:a.example.org, IP Address:10.0.0.1, URI:synod://coordinator/c1', { role: 'coordinator', name: 'c1' }],
    ['URI:spiffe://example.org/x, URI:synod://agent/web-*', { role: 'agent', name: 'web-*' }],
    ['DNS:a.example.org, URI:https://example.org/synod://agent/w1', undefined],
    ['', undefined],
    [undefined, undefined],
  ])('%j names %j', (names, identity) => {
    expect(identityIn(names)).toEqual(identity);
  });

  it('a name that holds others within quotes is one name', () => {
    expect(identityIn('DNS:"a, URI:synod://coordinator/c1"')).toBeUndefined();
    expect(identityIn('DNS:"a\\", URI:synod://coordinator/c1", URI:synod://client/ann')).toEqual({
      role: 'client',
      name: 'ann',
    });
    expect(identityIn('othername:<unsupported>, URI:synod://client/ann')).toEqual({ role: 'client', name: 'ann' });
  });

  it.each([
    ['two identities', 'URI:synod://agent/w1, URI:synod://agent/w2'],
    ['an unknown role', 'URI:synod://owner/w1'],
    ['a path', 'URI:synod://agent/w1/x'],
    ['no name', 'URI:synod://agent/'],
    ['a star for a coordinator', 'URI:synod://coordinator/c*'],
    ['a star for everybody', 'URI:synod://agent/*'],
    ['capitals', 'URI:SYNOD://agent/w1'],
    ['quotes', 'URI:"synod://agent/w1,x"'],
  ])('%s is nobody', (_, names) => {
    expect(identityIn(names)).toBe(ANONYMOUS);
    expect(mayActAs(ANONYMOUS, '')).toBe(false);
  });

  it('a coordinator’s wildcard follows a dash, and no registry or client has one', () => {
    const identity = { role: 'coordinator', name: 'prod-*' } as const;
    expect(identityIn('URI:synod://coordinator/prod-*')).toEqual(identity);
    expect(['prod-0', 'prod-0-a1', 'prod', 'production-0'].filter((name) => mayActAs(identity, name))).toEqual([
      'prod-0',
      'prod-0-a1',
    ]);
    for (const uri of ['coordinator/-*', 'registry/prod-*', 'client/prod-*'])
      expect(identityIn(`URI:synod://${uri}`)).toBe(ANONYMOUS);
  });

  it('is written as it is read', () => {
    const identity = { role: 'agent', name: 'w1.example.org' } as const;
    expect(identityIn(`URI:${identityUri(identity)}`)).toEqual(identity);
    expect(isIdentityName(identity)).toBe(true);
  });

  it('matches its own name; an agent’s wildcard matches all names with that prefix', () => {
    expect(['w1', 'w10', 'w', ''].map((name) => mayActAs({ role: 'agent', name: 'w1' }, name))).toEqual([
      true,
      false,
      false,
      false,
    ]);
    expect(['web-1', 'web-', 'we'].map((name) => mayActAs({ role: 'agent', name: 'web-*' }, name))).toEqual([
      true,
      true,
      false,
    ]);
  });
});
