import { Server } from 'node:net';
import { isWildcardHost, unmappedHost } from './address.js';
import { bindHostFor } from './bind-host.js';

function failListening(code: string): void {
  jest.spyOn(Server.prototype, 'listen').mockImplementation(function (this: Server) {
    this.emit('error', Object.assign(new Error(code), { code }));
    return this;
  });
}

afterEach(() => jest.restoreAllMocks());

describe('the host that a server binds', () => {
  it('is 0.0.0.0 for :: on a kernel without IPv6, but a specific address is never replaced', async () => {
    failListening('EAFNOSUPPORT');
    expect(await bindHostFor('::')).toBe('0.0.0.0');
    expect(await bindHostFor('::1')).toBe('::1');
  });

  it('stays :: if the interfaces merely have no IPv6 address', async () => {
    failListening('EADDRNOTAVAIL');
    expect(await bindHostFor('::')).toBe('::');
  });
});

it('every spelling of the wildcard address is recognized', () => {
  const wildcards = ['0.0.0.0', '::', '::0', '0:0:0:0:0:0:0:0'];
  expect([...wildcards, '::1', '127.0.0.1', 'a'].filter(isWildcardHost)).toEqual(wildcards);
});

it('an IPv4 client of a listener on :: is shown with its IPv4 address', () => {
  expect(['::ffff:10.0.0.1', 'fd00::1'].map(unmappedHost)).toEqual(['10.0.0.1', 'fd00::1']);
});
