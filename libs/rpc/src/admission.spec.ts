import { chmodSync, copyFileSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { STEPPED_TIME } from '@synod/testkit';
import { callUnary, checkOwnIdentity, checkCallerName, onlyFor, refreshTlsFiles, unary } from './index.js';
import type { RpcSecurity } from './index.js';
import { Bench, failure, hasOpenssl, PLAIN, TestAuthority, withCode } from './rpc.spec-support.js';
import type { MutualTls } from './rpc.spec-support.js';

jest.useFakeTimers(STEPPED_TIME);

const bench = new Bench();
afterEach(() => bench.close());

/**
 * Starts a test server. Only coordinators may call its GetJob, which returns the caller's identity. Only the worker
 * named in the request may call its CancelJob.
 */
function serve(security: RpcSecurity): Promise<string> {
  const guard = onlyFor(['coordinator'], security);
  return bench.serve(
    {
      getJob: unary((_, { identity }) => ({ job: { jobId: identity?.name ?? '' } })),
      cancelJob: unary(({ jobId }, call) => {
        checkCallerName(jobId, call);
        return {};
      }),
    },
    { security, guard: (path) => (path.endsWith('/GetJob') ? guard : undefined) },
  );
}

async function outcome(address: string, security: RpcSecurity): Promise<string> {
  const call = callUnary(bench.client(address, security), 'getJob', {});
  return call.then(
    () => 'taken',
    (error: { reason: string }) => error.reason,
  );
}

describe('a method for coordinators', () => {
  let authority: TestAuthority;
  let c1: MutualTls | undefined;
  let w1: MutualTls | undefined;
  beforeAll(async () => {
    authority = await TestAuthority.create();
    [c1, w1] = await Promise.all([authority.issue('coordinator', 'c1'), authority.issue('agent', 'w1')]);
  });
  afterAll(() => authority.remove());

  it('is refused to certificates of other roles, and its handler knows the caller', async () => {
    const address = await serve(c1 as MutualTls);
    const called = await callUnary(bench.client(address, c1), 'getJob', {});
    expect(called.job?.jobId).toBe('c1');
    expect((await failure(callUnary(bench.client(address, w1), 'getJob', {}))).facts).toMatchObject({
      status: 'PERMISSION_DENIED',
      reason: 'WRONG_ROLE',
    });
  });

  it('a caller cannot use another caller’s name', async () => {
    const client = bench.client(await serve(c1 as MutualTls), w1);
    await expect(callUnary(client, 'cancelJob', { jobId: 'w1' })).resolves.toBeDefined();
    expect((await failure(callUnary(client, 'cancelJob', { jobId: 'w2' }))).reason).toBe('OTHER_NAME');
  });

  it('a process with the certificate of another does not start', () => {
    expect(() => checkOwnIdentity(w1 as MutualTls, 'agent', 'w1')).not.toThrow();
    expect(() => checkOwnIdentity(w1 as MutualTls, 'agent', 'w2')).toThrow(withCode('tlsForAnother'));
    expect(() => checkOwnIdentity(w1 as MutualTls, 'coordinator', 'w1')).toThrow(withCode('tlsForAnother'));
    expect(() => checkOwnIdentity(PLAIN, 'agent', 'w2')).not.toThrow();
  });

  (hasOpenssl ? it : it.skip)(
    'certificates of other tools count the same; those without a role are for clusters that have no others',
    async () => {
      const unnamed = authority.foreign('unnamed', 'IP:127.0.0.1');
      const c2 = authority.foreign('c2', 'IP:127.0.0.1,URI:synod://coordinator/c2');
      const w2 = authority.foreign('w2', 'IP:127.0.0.1,URI:synod://agent/w2');
      const strict = await serve(c2);
      expect(await outcome(strict, c2)).toBe('taken');
      expect(await outcome(strict, w2)).toBe('WRONG_ROLE');
      expect(await outcome(strict, unnamed)).toBe('UNIDENTIFIED');
      const changing = await serve({ ...c2, allowUnidentified: true });
      expect(await outcome(changing, unnamed)).toBe('taken');
      expect(await outcome(changing, w2)).toBe('WRONG_ROLE');
      const old = await serve(unnamed);
      expect(await outcome(old, unnamed)).toBe('taken');
      expect(await outcome(old, w2)).toBe('UNREACHABLE');
      expect(await outcome(old, { ...w2, allowUnidentified: true })).toBe('WRONG_ROLE');
      // A certificate can state its holder's role, such as coordinator or worker. This server started with a
      // certificate without a role; now swap in one with a role. The server must keep accepting callers whose
      // certificates have no role. Only a server that had a role from the start rejects those callers.
      const other = authority.foreign('other', 'IP:127.0.0.1');
      copyFileSync(c2.tlsCertFile, unnamed.tlsCertFile);
      copyFileSync(c2.tlsKeyFile, unnamed.tlsKeyFile);
      refreshTlsFiles();
      expect(await outcome(old, other)).toBe('taken');
      expect(await outcome(await serve(unnamed), other)).toBe('UNIDENTIFIED');
      // A client refuses to connect to a server that presents a worker's certificate, even though that certificate is
      // otherwise valid.
      expect(await outcome(await serve(w2), c2)).toBe('UNREACHABLE');
    },
  );
});

describe('a cluster key', () => {
  const folder = mkdtempSync(join(tmpdir(), 'rpc-key-'));
  afterAll(() => rmSync(folder, { recursive: true }));
  const keyFile = (name: string, text: string, mode = 0o600): RpcSecurity => {
    const clusterKeyFile = join(folder, name);
    writeFileSync(clusterKeyFile, text);
    chmodSync(clusterKeyFile, mode);
    return { insecure: false, clusterKeyFile };
  };
  const one = '1'.repeat(32);
  const two = '2'.repeat(32);

  it('admits callers that have it, and is rotated by adding a second line', async () => {
    const address = await serve(keyFile('both', `${one}\n${two}\n`));
    expect(await outcome(address, keyFile('one', one))).toBe('taken');
    expect(await outcome(address, keyFile('two', two))).toBe('taken');
    expect(await outcome(address, keyFile('other', '3'.repeat(32)))).toBe('UNIDENTIFIED');
    expect(await outcome(address, PLAIN)).toBe('UNIDENTIFIED');
    expect(await outcome(await serve(PLAIN), keyFile('one', one))).toBe('taken');
  });

  it.each(['400', '440', '640'])('may have mode %s', async (mode) => {
    const security = keyFile(mode, one, Number.parseInt(mode, 8));
    expect(await outcome(await serve(security), security)).toBe('taken');
  });

  it.each([
    ['readable by everyone', one, 0o644],
    ['writable by everyone', one, 0o602],
    ['writable by its group', one, 0o660],
    ['short', 'secret', 0o600],
    ['empty', '\n', 0o600],
  ])('is refused when it is %s', (name, text, mode) => {
    const make = () => bench.client('127.0.0.1:1', keyFile(name, text, mode));
    expect(make).toThrow(withCode('clusterKeyUnusable'));
  });
});
