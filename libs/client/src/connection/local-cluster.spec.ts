import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders } from 'node:http2';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { checkLocalConnection, identifyProcess, plainSettingsOf, type LocalCluster } from '@synod/rpc';
import { credentialsOf } from '../sso/credentials.js';
import { openGrpcStream } from '../worker/safeguards/standby-thread/thread/grpc-stream.js';
import { addressesOr } from './addresses.js';

const ADDRESS = '127.0.0.1:7401';
const RUNNING = identifyProcess(process.pid);
/** An earlier process that had the pid of this one. */
const ENDED = RUNNING && { ...RUNNING, startTime: '1' };

let folder: string;

beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'synod-local-'));
  jest.replaceProperty(process, 'env', { SYNOD_LOCAL_DIR: folder });
});

afterEach(() => {
  jest.restoreAllMocks();
  rmSync(folder, { recursive: true });
});

function list(name: string, { address = ADDRESS, coordinator = RUNNING, supervisor = RUNNING, token = 'synod_owner' }) {
  const servers = [{ role: 'coordinator', address, process: coordinator }] as const;
  const cluster: LocalCluster = { host: 'here', supervisor, servers, token: token || undefined };
  writeFileSync(join(folder, `${name}.json`), JSON.stringify(cluster));
}

const tokenFor = (address: string, remoteHost = '127.0.0.1') => checkLocalConnection(address, remoteHost, 'token');

it('the token goes only to a listed address whose process is running', () => {
  list('7400', {});
  expect([tokenFor(ADDRESS), tokenFor('localhost:7401')]).toEqual(['synod_owner', 'synod_owner']);
  expect([tokenFor('127.0.0.1:7402'), tokenFor('127.0.0.2:7401'), tokenFor('example.org:7401')]).toEqual([
    undefined,
    undefined,
    undefined,
  ]);
  expect(() => tokenFor('localhost:7401', '::1')).toThrow('not serving');
});

it.each([
  ['a later process has its pid', ENDED],
  ['the host has restarted', RUNNING && { ...RUNNING, bootId: 'earlier' }],
])('a coordinator’s address is avoided if %s, and is free once the whole cluster has ended', (_, coordinator) => {
  list('7400', { coordinator });
  expect(() => tokenFor(ADDRESS)).toThrow('not serving');
  expect(() => checkLocalConnection(ADDRESS, '127.0.0.1', 'clusterKey')).toThrow('not serving');
  list('7400', { coordinator, supervisor: coordinator });
  expect(tokenFor(ADDRESS)).toBeUndefined();
});

it('a client waits for a cluster that has no token yet, and the cluster’s own processes don’t', () => {
  list('7400', { token: '' });
  expect(() => tokenFor(ADDRESS)).toThrow('still starting');
  expect(checkLocalConnection(ADDRESS, '127.0.0.1', 'clusterKey')).toBeUndefined();
});

it('damaged files, and a cluster that has lost the port, don’t hide the cluster that serves there', () => {
  writeFileSync(join(folder, '1.json'), '{');
  writeFileSync(join(folder, '2.json'), 'null');
  list('7399', { coordinator: ENDED, token: 'synod_other' });
  list('7400', {});
  expect(tokenFor(ADDRESS)).toBe('synod_owner');
});

it('the default addresses shrink to those of a running local cluster, and other lists stay', () => {
  expect(addressesOr(undefined)).toHaveLength(3);
  list('7400', {});
  expect(addressesOr(undefined)).toEqual([ADDRESS]);
  expect(addressesOr([ADDRESS, '127.0.0.1:7402'])).toHaveLength(2);
});

it.each([
  [{}, true],
  [{ token: 'synod_mine' }, false],
  [{ token: '' }, false],
  [{ security: { tlsCaFile: 'ca.pem' } }, false],
  [{ security: { clusterKeyFile: 'cluster.key' } }, false],
])('with the options %j, the use of the local token is %s', (options, usesLocalToken) => {
  expect(credentialsOf([ADDRESS], options).security.usesLocalToken).toBe(usesLocalToken);
});

it('the standby thread sends the token to a running coordinator, and no request to a dead one’s port', async () => {
  const requests: IncomingHttpHeaders[] = [];
  const server = createServer().on('stream', (stream, headers) => {
    requests.push(headers);
    stream.respond({ 'grpc-status': '0' }, { endStream: true });
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const settings = plainSettingsOf([address], credentialsOf([address], {}).security)();
  const call = () =>
    new Promise((onClose) => openGrpcStream({ address, method: 'Heartbeat', settings, onMessage: jest.fn(), onClose }));

  list('7400', { address, coordinator: ENDED });
  expect(await call()).toBeUndefined();
  list('7400', { address });
  expect(await call()).toBe(0);
  server.close();
  expect(requests.map(({ authorization }) => authorization)).toEqual(['Bearer synod_owner']);
});
