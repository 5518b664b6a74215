import { createHash } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { closedCluster, CONFIDENTIAL, callEndpoint } from '../harness/closed-cluster.js';
import type { Endpoint } from '../harness/closed-cluster.js';

/** The number of fuzzed requests. Set `SYNOD_E2E_MESSAGES=1000000` for a long run, which also prints statistics. */
const MESSAGES = Number(process.env['SYNOD_E2E_MESSAGES'] ?? 2_000);
/** The test's timeout. It is raised above jest's default only when more than the usual 2,000 requests are sent. */
const TEST_LIMIT_MS = MESSAGES > 2_000 ? 600_000 + MESSAGES * 5 : undefined;
const AT_ONCE = 32;

/**
 * Returns `bytes` with some bytes flipped, cut, inserted or repeated. The random bytes in `dice` choose the mutation.
 */
function mutated(bytes: Buffer, dice: Buffer): Buffer {
  const at = dice.readUInt16LE(1) % (bytes.length + 1);
  const head = bytes.subarray(0, at);
  const tail = bytes.subarray(at);
  const ways = [
    [head, Buffer.of((tail[0] ?? 0) ^ (1 << (dice.readUInt8(3) % 8))), tail.subarray(1)],
    [head.subarray(0, -1)],
    [head, dice.subarray(3, 8), tail],
    [head, Buffer.alloc(10, 0xff), tail],
    [bytes, head],
  ];
  return Buffer.concat(ways[dice.readUInt8(0) % ways.length] ?? []);
}

const printable = (bytes: Buffer): string =>
  bytes.toString('latin1').replace(/[^!-~]/g, (it) => `%${it.charCodeAt(0).toString(16)}`);

describe('mutated messages at every method and route', () => {
  it(
    'crash nothing, and without a right to it read and change nothing',
    async () => {
      const { cluster, ann, endpoints, stop } = await closedCluster();
      try {
        const { access } = cluster.client;
        const revoked = await access.createToken({ role: 'admin' });
        const reader = await access.createToken({ role: 'reader', queues: ['red'] });
        await access.revokeToken(revoked.id);
        const state = async () => ({
          jobs: (await cluster.status()).jobsByState,
          tokens: await access.tokens(),
          newest: await access.audit().next(),
          // Ignore the age of the oldest ready job, which grows with time.
          queues: (await cluster.client.queues.list()).map((queue) => ({ ...queue, oldestReadyMs: 0 })),
        });
        const before = await state();
        const wrong = [] as string[];
        const memory = [] as unknown[];
        const statuses = {} as Record<string, number>;
        const send = async (number: number): Promise<void> => {
          const dice = createHash('sha256').update(String(number)).digest();
          const endpoint = endpoints[number % endpoints.length] as Endpoint;
          // Never send a valid token to a `watch` endpoint. The call would succeed and open a stream, which this test
          // would have to cancel. The HTTP/2 server closes the connection after a thousand cancellations.
          const valid = endpoint.name.startsWith('watch') ? '' : reader.token;
          const token = [
            '',
            revoked.token,
            printable(mutated(Buffer.from(`${cluster.token.slice(0, -2)}!!`), dice.subarray(8))),
            valid,
          ][dice.readUInt8(24) % 4];
          const changesPath = endpoint.body === undefined || dice.readUInt8(25) % 8 === 0;
          const path = changesPath
            ? `/${printable(mutated(Buffer.from(endpoint.path.slice(1)), dice.subarray(16)))}`
            : endpoint.path;
          const { status, text } = await callEndpoint(
            ann,
            { ...endpoint, path, body: endpoint.body && mutated(endpoint.body, dice) },
            token,
          );
          statuses[status] = (statuses[status] ?? 0) + 1;
          if (text.includes(CONFIDENTIAL) || text.includes('errorId') || /\.cjs:\d/.test(text))
            wrong.push(`${number} ${path} ${text.slice(0, 300)}`);
          if (number % (MESSAGES / 10) === 0)
            memory.push(/RssAnon:\s*(.*)/.exec(readFileSync(`/proc/${cluster.process('c1').pid}/status`, 'utf8'))?.[1]);
        };
        let sent = 0;
        await Promise.all(
          Array.from({ length: AT_ONCE }, async () => {
            while (sent < MESSAGES) await send((sent += 1));
          }),
        );
        if (MESSAGES > 2_000) process.stderr.write(`${JSON.stringify({ statuses, memory })}\n`);
        expect(wrong.slice(0, 5)).toEqual([]);
        expect(Object.keys(statuses)).toEqual(
          expect.arrayContaining(['UNAUTHENTICATED', 'PERMISSION_DENIED', '401', '403', 'OK']),
        );
        expect(await state()).toEqual(before);
      } finally {
        await stop();
      }
    },
    TEST_LIMIT_MS,
  );
});
