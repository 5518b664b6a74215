import { knownFieldsMetadata } from '@synod/rpc';
import { isUserKey } from './signal-keys.js';

const UUID = '3f2b8c1e-7a4d-4e9b-8c55-0d1e2f3a4b5c';

it.each([
  ['', 'synod-js/0.5.0 grpc-node-js/1.14.0', false],
  [`synod-auto-${UUID}`, 'synod-js/0.5.0 grpc-node-js/1.14.0', false],
  [UUID, 'synod-js/0.5.0 grpc-node-js/1.14.0', true],
  [UUID, 'synod-js/0.4.0 grpc-node-js/1.14.0', false],
  ['month-2', 'synod-js/0.4.0 grpc-node-js/1.14.0', true],
  [UUID, 'grpc-node-js/1.14.0', false],
  [UUID, 'synod-python', false],
  [UUID, 'grpc-go/1.60.0', true],
])('the key "%s" from %s counts as the choice of a user: %s', (key, userAgent, expected) => {
  const metadata = knownFieldsMetadata();
  metadata.set('user-agent', userAgent);
  expect(isUserKey(key, { metadata })).toBe(expected);
});
