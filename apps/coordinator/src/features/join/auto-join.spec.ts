import type { Identity } from '@synod/base';
import { checkAutoJoin, checkMayAutoJoin } from './auto-join.js';

describe('a request to join without a token', () => {
  const coordinator: Identity = { role: 'coordinator', name: 'c-*' };

  it('is admitted with a coordinator’s certificate', () => {
    expect(() => checkMayAutoJoin(true, { identity: coordinator })).not.toThrow();
  });

  it.each<[string, boolean, Identity | undefined]>([
    ['by a member without --auto-join', false, coordinator],
    ['without a certificate', true, undefined],
    ['with an agent’s certificate', true, { role: 'agent', name: 'c-*' }],
    ['with a client’s certificate', true, { role: 'client', name: 'c-1' }],
  ])('is refused %s', (_, enabled, identity) => {
    expect(() => checkMayAutoJoin(enabled, { identity })).toThrow(
      expect.objectContaining({ reason: 'NOT_INVITED' }) as Error,
    );
  });
});

describe('--auto-join', () => {
  it.each([
    ['without --initial-members', 'c-0', [], '--initial-members'],
    ['with an id that leaves no room for the suffix', 'c'.repeat(56), ['c-0=a:1'], 'shorter id'],
    ['without a certificate', 'c-0', ['c-0=a:1'], 'ends in -*'],
  ])('is refused %s', (_, id, initialMembers, advice) => {
    expect(() => checkAutoJoin({ autoJoin: true, id, initialMembers }, { insecure: false })).toThrow(advice);
  });
});
