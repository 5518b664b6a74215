import { admit, invite, newInviteKey } from './invitations.js';

const NOW = 1_700_000_000_000;

it('an invitation is good until its time, for the group that gave it, as it was printed', () => {
  const key = newInviteKey();
  const word = invite(key, NOW + 60_000);
  expect(admit(key, ` ${word}\n`, NOW)).toBe('invited');
  expect(admit(key, word, NOW + 61_000)).toBe('expired');
  expect(admit(newInviteKey(), word, NOW)).toBe('unknown');
  expect(admit(undefined, word, NOW)).toBe('unknown');
  const [, signature = ''] = word.split('.');
  for (const other of ['', 'word', word.slice(0, -1), `zzzzzzzz.${signature}`, `${word}x`]) {
    expect(admit(key, other, NOW)).toBe('unknown');
  }
});
