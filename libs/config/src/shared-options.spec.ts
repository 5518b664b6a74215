import { consulSettings, type ConsulValues } from './shared-options.js';

const NOTHING: ConsulValues = {
  consulToken: undefined,
  consulDatacenter: undefined,
  consulPrefix: 'synod',
  consulCa: undefined,
  consulCert: undefined,
  consulKey: undefined,
};
const PAIR = { consulCert: 'a.pem', consulKey: 'a.key' };

describe('how to reach Consul', () => {
  it.each([
    ['http://127.0.0.1:8500', {}],
    ['http://[::1]:8500', { consulToken: 't' }],
    ['https://consul.example', {}],
    ['https://consul.example', { consulCa: 'ca.pem' }],
    ['HTTPS://consul.example', { consulCa: 'ca.pem', ...PAIR }],
  ])('%s with %j is fine', (url, values) => {
    expect(consulSettings(url, { ...NOTHING, ...values })).toMatchObject({ url, prefix: 'synod' });
  });

  it.each([
    ['http://127.0.0.1:8500', { consulCa: 'ca.pem' }, '--consul-ca'],
    ['http://[::1]:8500/consul', { consulCa: 'ca.pem', ...PAIR }, '--consul-ca'],
    ['http://user:word@consul.example', PAIR, '--consul-cert'],
    ['https://consul.example', { consulCert: 'a.pem' }, '--consul-cert'],
    ['https://consul.example', { consulKey: 'a.key' }, '--consul-key'],
  ])('%s with %j is refused for %s', (url, values, option) => {
    let refusal: unknown;
    try {
      consulSettings(url, { ...NOTHING, ...values });
    } catch (error) {
      refusal = error;
    }
    expect(refusal).toMatchObject({ code: 'invalidCombination', facts: { option } });
    expect(String(refusal)).not.toContain('user:word');
  });
});
