import { COORDINATOR_OPTIONS } from '../../options.js';
import { webhookSettings } from './webhook-options.js';

const settingsOf = (line: string) =>
  webhookSettings(COORDINATOR_OPTIONS.parse(line.split(' '), {}), { insecure: false });

it.each([
  ['--webhook-listen 0.0.0.0:8443', 'needs TLS'],
  ['--webhook-plaintext', 'need --webhook-listen'],
  ['--webhook-listen 0.0.0.0:8443 --webhook-tls-cert a.pem', 'give both'],
  ['--webhook-listen 0.0.0.0:8443 --webhook-tls-cert none.pem --webhook-tls-key none.key', 'of --webhook-tls-cert'],
  ['--webhook-listen 0.0.0.0:8443 --webhook-tls-cert a.pem --webhook-tls-key a.key --webhook-plaintext', 'give one'],
])('%s is refused', (line, advice) => {
  expect(() => settingsOf(line)).toThrow(advice);
});

it('the listener needs no TLS on loopback, or behind a proxy', () => {
  expect(settingsOf('--webhook-listen 127.0.0.1:8443').listener?.address).toBe('127.0.0.1:8443');
  expect(settingsOf('--webhook-listen 0.0.0.0:8443 --webhook-plaintext').listener?.security).toEqual({
    insecure: true,
  });
});
