import { admit, invite, newInviteKey } from './invitations.js';

const NOW = 1_700_000_000_000;

it('a join token is valid until it expires, only for the group that issued it, and only unmodified', () => {
  const key = newInviteKey();
  const token = invite(key, NOW + 60_000);
  expect(admit(key, ` ${token}\n`, NOW)).toBe('invited');
  expect(admit(key, token, NOW + 61_000)).toBe('expired');
  expect(admit(newInviteKey(), token, NOW)).toBe('unknown');
  expect(admit(undefined, token, NOW)).toBe('unknown');
  const [, signature = ''] = token.split('.');
  for (const other of ['', 'word', token.slice(0, -1), `zzzzzzzz.${signature}`, `${token}x`]) {
    expect(admit(key, other, NOW)).toBe('unknown');
  }
});
