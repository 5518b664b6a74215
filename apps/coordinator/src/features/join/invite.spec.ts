import { formatJoinToken } from '@synod/base';
import { apiError } from '@synod/rpc';
import { joining } from '../../options.js';
import { inviteWithCertificate } from './invite.js';

const TOKEN = formatJoinToken({
  role: 'coordinator',
  uses: 1,
  address: '[::1]:7601',
  invitation: 'until.signed',
  fingerprint: 'f'.repeat(64),
  secret: 's'.repeat(43),
});

describe('a coordinator without the key of the authority, asked for a join token that brings a certificate', () => {
  async function ask(other: string) {
    if (other === 'down') throw apiError('UNREACHABLE', '');
    if (other === 'keyless') throw apiError('NO_AUTHORITY_KEY', '');
    return { token: TOKEN, expiresAtMs: '1' };
  }
  const invite = (others: readonly string[], fields = {}) =>
    inviteWithCertificate(
      { clock: { wallMs: () => 0 }, signer: undefined, others, ask, inviteToGroup: jest.fn() },
      { ttlMs: '0', role: 'coordinator', uses: 0, name: '', ...fields },
    );

  it('gets it from the member that has the key', async () => {
    expect(await invite(['down', 'keyless', 'signing'])).toMatchObject({ token: TOKEN });
  });

  it('fails if no member has the key', async () => {
    await expect(invite(['down', 'keyless'])).rejects.toMatchObject({ reason: 'NO_AUTHORITY_KEY' });
  });

  it.each([{ role: '' }, { role: 'admin' }, { name: 'c*' }, { uses: 10_001 }, { ttlMs: '604800001' }])(
    'refuses %j',
    async (fields) => {
      await expect(invite(['signing'], fields)).rejects.toMatchObject({ status: 'INVALID_ARGUMENT' });
    },
  );
});

it('the join token that brought a coordinator its certificate is its --join-token too', () => {
  const options = { join: ['a:7401'], joinToken: TOKEN, replaces: undefined, initialMembers: [] };
  expect(joining(options)).toMatchObject({ token: 'until.signed' });
});
