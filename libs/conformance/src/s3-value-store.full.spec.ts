import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { createServer, request } from 'node:http';
import type { AddressInfo } from 'node:net';
import { buffer } from 'node:stream/consumers';
import { systemTimers } from '@synod/observability';
import { openValueStore, parseLocation } from '@synod/value-store';
import type { ValueStore, ValueStoreOptions } from '@synod/value-store';
import { findS3Server, S3Server } from './s3-server.js';
import { listed, valueStoreConformance, writeBytes } from './value-store-conformance.js';

const found = findS3Server();

if ('missing' in found) {
  test.skip(`value store (S3): skipped, because ${found.missing}`, () => undefined);
} else {
  let server: S3Server;
  let prefixes = 0;
  const opened: ValueStore[] = [];

  beforeAll(async () => {
    server = await S3Server.start();
  });
  beforeEach(() => Object.assign(process.env, server.env));
  afterAll(async () => {
    for (const store of opened) store.close();
    await server.dispose();
  });

  async function open(options: Partial<ValueStoreOptions> = {}, bucket = server.bucket): Promise<ValueStore> {
    const location = parseLocation(`s3://${bucket}/tests/${String((prefixes += 1))}`);
    if (location === undefined) throw new Error('the location is invalid');
    const store = await openValueStore(location, { timers: systemTimers, ...options });
    opened.push(store);
    return store;
  }

  valueStoreConformance('S3', open);

  test('a listing of an S3 store continues after its first page', async () => {
    const store = await open();
    const keys = Array.from({ length: 1_010 }, (_, index) => `a/${String(index)}`);
    for (let start = 0; start < keys.length; start += 101) {
      await Promise.all(keys.slice(start, start + 101).map((key) => writeBytes(store, key, Buffer.alloc(0))));
    }
    expect((await listed(store.list('a'))).map(({ key }) => key).sort()).toEqual(keys.sort());
  });

  test('an S3 store whose bucket does not exist is unavailable, and its objects are not missing', async () => {
    const store = await open({}, 'no-such-bucket');
    await expect(store.has('a/1')).rejects.toMatchObject({ code: 'unavailable' });
  });

  test('an S3 store with a wrong secret key is unavailable, and says why', async () => {
    process.env['AWS_SECRET_ACCESS_KEY'] = 'another-key';
    const failure = { code: 'unavailable', message: expect.stringContaining('SignatureDoesNotMatch') as string };
    await expect((await open()).has('a/1')).rejects.toMatchObject(failure);
  });

  test.each([0, 100, 6_000_000])('an S3 server accepts an object of %i bytes with checksums', async (size) => {
    process.env['AWS_REQUEST_CHECKSUM_CALCULATION'] = 'when_supported';
    const store = await open();
    const bytes = randomBytes(size);
    await writeBytes(store, 'a/1', bytes);
    expect((await buffer(store.read('a/1'))).equals(bytes)).toBe(true);
  });

  test('an S3 server that hangs makes the store unavailable', async () => {
    const store = await open({ timeoutMs: 200 });
    await server.freeze();
    try {
      await expect(buffer(store.read('a/1'))).rejects.toMatchObject({ code: 'unavailable' });
    } finally {
      server.thaw();
    }
  });

  test('an S3 store sends its requests through the outbound proxy', async () => {
    const methods = new Set<string | undefined>();
    const proxy = createServer(({ method, headers, url = '' }, response) => {
      methods.add(method);
      const onward = request(url, { method, headers }, (answer) => {
        answer.pipe(response.writeHead(answer.statusCode ?? 502, answer.headers));
      });
      response.req.pipe(onward);
    });
    await once(proxy.listen(0, '127.0.0.1'), 'listening');
    try {
      const http = `http://127.0.0.1:${String((proxy.address() as AddressInfo).port)}`;
      const store = await open({ proxy: { isEnabled: true, http, noProxy: '' } });
      const bytes = randomBytes(6 * 1024 * 1024);
      await writeBytes(store, 'a/1', bytes);
      expect((await buffer(store.read('a/1'))).equals(bytes)).toBe(true);
      expect(await listed(store.list('a'))).toEqual([{ key: 'a/1' }]);
      expect(methods).toEqual(new Set(['GET', 'POST', 'PUT']));
    } finally {
      proxy.close();
    }
  });
}
