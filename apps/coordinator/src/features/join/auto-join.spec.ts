import type { Identity } from '@synod/base';
import { checkAutoJoin, checkMayAutoJoin, predecessorAt } from './auto-join.js';

describe('the member that a coordinator with an empty directory replaces', () => {
  const member = (nodeId: string, address: string, votes = true) => ({ nodeId, address, votes, storageId: nodeId });
  const founders = [member('c-0', 'a:1'), member('c-1', 'b:1')];

  it.each([
    ['the member at its address', 'b:1', founders, 'c-1'],
    ['an earlier replacement', 'c:1', [...founders, member('c-2-old', 'c:1')], 'c-2-old'],
    ['the voter, not an unfinished replacement', 'b:1', [member('c-1-old', 'b:1', false), ...founders], 'c-1'],
    ['none at a new address', 'd:1', founders, undefined],
    ['never itself, when it repeats its request', 'd:1', [...founders, member('own', 'd:1', false)], undefined],
  ])('is %s', (_, address, members, expected) => {
    expect(predecessorAt(address, 'own', { version: 1, members })).toBe(expected);
  });
});

describe('a request to join without a token', () => {
  const coordinator: Identity = { role: 'coordinator', name: 'c-*' };

  it.each(['', 'c-1'])('is admitted with a coordinator’s certificate (replacing %j)', (replaces) => {
    expect(() => checkMayAutoJoin({ enabled: true, replaces }, { identity: coordinator })).not.toThrow();
  });

  it.each<[string, boolean, Identity | undefined, string, string]>([
    ['by a member without --auto-join', false, coordinator, '', 'NOT_INVITED'],
    ['without a certificate', true, undefined, '', 'NOT_INVITED'],
    ['with an agent’s certificate', true, { role: 'agent', name: 'c-*' }, '', 'NOT_INVITED'],
    ['if the certificate doesn’t cover the replaced member', true, coordinator, 'd-1', 'OTHER_NAME'],
  ])('is refused %s', (_, enabled, identity, replaces, reason) => {
    expect(() => checkMayAutoJoin({ enabled, replaces }, { identity })).toThrow(
      expect.objectContaining({ reason }) as Error,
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
