import { createHash, createPrivateKey, X509Certificate } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { createServer, type Server } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import { formatJoinToken, type CertificateOrder, type ProcessRole } from '@synod/base';
import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';

const validForMs = 86_400_000;

interface Pose {
  readonly role?: ProcessRole;
  readonly showsOther?: boolean;
  readonly signedByOther?: boolean;
}

describe('synod tls join', () => {
  let out: string;
  let server: Server;
  let orders: CertificateOrder[];

  /** Starts a server that stands in for the coordinator, and returns a join token for it. */
  async function serve({
    role = 'coordinator',
    showsOther = false,
    signedByOther = false,
  }: Pose = {}): Promise<string> {
    const { createAuthority, issueCertificate, signCertificate } = await import('@synod/certificates');
    const right = await createAuthority(validForMs);
    const other = await createAuthority(validForMs);
    const own = await issueCertificate(signedByOther ? other : right, {
      role,
      name: 'c1',
      hosts: ['127.0.0.1'],
      validForMs,
    });
    const deliver = async (order: CertificateOrder) => {
      orders.push(order);
      const signed = await signCertificate(right, { ...order, role: 'registry', validForMs }, order.publicKey);
      return JSON.stringify({ ...signed, ca: right.cert, coordinators: [] });
    };
    server = createServer(own, (request, response) => {
      if (request.method === 'GET') response.end(JSON.stringify({ cert: (showsOther ? other : right).cert }));
      else void json(request).then(async (order) => response.end(await deliver(order as CertificateOrder)));
    });
    await once(server.listen(0, '127.0.0.1'), 'listening');
    const address = `127.0.0.1:${(server.address() as AddressInfo).port}`;
    const fingerprint = createHash('sha256').update(new X509Certificate(right.cert).raw).digest('hex');
    return formatJoinToken({ role: 'registry', uses: 2, address, fingerprint, secret: 's'.repeat(43), invitation: '' });
  }

  const tlsJoin = (word: string, ...flags: string[]): Promise<number> => {
    const io = new FakeIo();
    io.input = [Buffer.from(`${word}\n`)];
    return runCli(['tls', 'join', '-', '--out', out, ...flags], io);
  };

  beforeEach(() => {
    out = mkdtempSync(join(tmpdir(), 'cli-tls-join-'));
    orders = [];
  });

  afterEach(() => {
    server.close();
    rmSync(out, { recursive: true });
  });

  it('writes a certificate for a key that stays here, and renews it with its name and hosts', async () => {
    const word = await serve();
    expect(await tlsJoin(word, '--name', 'r1', '--host', 'a,10.0.0.1')).toBe(0);
    expect(await tlsJoin(word)).toBe(0);
    const subject = { name: 'r1', hosts: ['a', '10.0.0.1', 'localhost', '127.0.0.1', '::1'] };
    expect(orders).toMatchObject([subject, subject]);
    expect(JSON.stringify(orders)).not.toContain('PRIVATE');
    const key = createPrivateKey(readFileSync(join(out, 'r1.key')));
    expect(new X509Certificate(readFileSync(join(out, 'r1.pem'))).checkPrivateKey(key)).toBe(true);
    expect(statSync(join(out, 'r1.key')).mode & 0o777).toBe(0o600);
  });

  it.each<[string, Pose, number]>([
    ['is of another authority', { showsOther: true, signedByOther: true }, 1],
    ['only shows the right authority', { signedByOther: true }, 4],
    ['is no coordinator', { role: 'registry' }, 4],
  ])('sends no secret to a server that %s', async (_what, pose, status) => {
    expect(await tlsJoin(await serve(pose), '--name', 'r1', '--host', 'a')).toBe(status);
    expect(orders).toEqual([]);
  });

  it('does not use up the join token when it is incomplete or the name is invalid', async () => {
    const word = await serve();
    expect([await tlsJoin(word.slice(0, -1)), await tlsJoin(word, '--name', 'ca')]).toEqual([2, 2]);
    expect(orders).toEqual([]);
  });
});
