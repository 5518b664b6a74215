import { X509Certificate } from 'node:crypto';
import { mkdtempSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { runCli } from '../../bootstrap.js';
import { FakeIo } from '../../testing/fake-io.spec-support.js';

describe('synod tls', () => {
  const folder = mkdtempSync(join(tmpdir(), 'cli-tls-'));
  const ca = join(folder, 'ca');
  const out = join(folder, 'out');
  afterAll(() => {
    rmSync(folder, { recursive: true });
  });

  async function tls(
    ...words: string[]
  ): Promise<{ readonly status: number; readonly out: string; readonly err: string }> {
    const io = new FakeIo();
    const status = await runCli(['tls', ...words], io);
    return { status, out: io.stdout.text, err: io.stderr.text };
  }
  const issue = (...words: string[]) => tls('issue', '--ca', ca, '--out', out, ...words);
  const certificate = (name: string) => new X509Certificate(readFileSync(join(out, name)));

  beforeAll(async () => {
    expect(await tls('init', '--out', ca)).toMatchObject({ status: 0, err: '' });
  });

  it('init makes an authority once, and keeps its key from others', async () => {
    expect(statSync(join(ca, 'ca.key')).mode & 0o777).toBe(0o600);
    const before = readFileSync(join(ca, 'ca.key'), 'utf8');
    const again = await tls('init', '--out', ca);
    expect(again).toMatchObject({ status: 1, out: '' });
    expect(again.err).toContain('is there already');
    expect(readFileSync(join(ca, 'ca.key'), 'utf8')).toBe(before);
  });

  it('issue writes what the three flags want, and prints them', async () => {
    const printed = await issue('--role', 'coordinator', '--name', 'c1', '--host', 'a.example.org,10.0.0.1');
    expect(printed).toEqual({
      status: 0,
      out: `--tls-cert ${out}/c1.pem --tls-key ${out}/c1.key --tls-ca ${out}/ca.pem\n`,
      err: '',
    });
    expect(certificate('c1.pem').verify(certificate('ca.pem').publicKey)).toBe(true);
    expect(certificate('c1.pem').subjectAltName).toContain(
      'URI:synod://coordinator/c1, DNS:a.example.org, IP Address:10.0.0.1',
    );
    expect(certificate('c1.pem').checkIP('127.0.0.1')).toBeDefined();
    expect(statSync(join(out, 'c1.key')).mode & 0o777).toBe(0o600);
  });

  it('renews a certificate in its place, and never replaces that of another', async () => {
    const given = ['--role', 'agent', '--name', 'w1'];
    expect((await issue(...given)).status).toBe(0);
    const { serialNumber } = certificate('w1.pem');
    expect((await issue(...given, '--ttl', '7d')).status).toBe(0);
    expect(certificate('w1.pem').serialNumber).not.toBe(serialNumber);
    const other = await issue('--role', 'client', '--name', 'w1');
    expect(other).toMatchObject({
      status: 1,
      err: expect.stringContaining('is the certificate of the agent w1') as string,
    });
  });

  it.each([
    [['--role', 'coordinator', '--name', 'c1'], '--host'],
    [['--role', 'coordinator', '--name', 'c1', '--host', 'a:7401'], 'without a port'],
    [['--role', 'coordinator', '--name', 'c*', '--host', 'a'], '--name takes'],
    [['--role', 'agent', '--name', '../w1'], '--name takes'],
    [['--role', 'root', '--name', 'w1'], '--role'],
    [['--role', 'agent'], '--name'],
  ])('%j is wrong usage', async (words, told) => {
    expect(await issue(...words)).toMatchObject({ status: 2, out: '', err: expect.stringContaining(told) as string });
  });

  it('says where an authority comes from when there is none', async () => {
    const { status, err } = await tls('issue', '--ca', folder, '--out', out, '--role', 'agent', '--name', 'w2');
    expect(status).toBe(1);
    expect(err).toContain(`synod tls init --out ${folder}`);
  });
});

describe('synod tls issue', () => {
  let folder: string;
  let io: FakeIo;

  const read = (path: string) => readFileSync(join(folder, path), 'utf8');

  function issue(authority: string, name: string, out: string): Promise<number> {
    io = new FakeIo();
    const places = ['--ca', join(folder, authority), '--out', join(folder, out)];
    return runCli(['tls', 'issue', '--role', 'client', '--name', name, ...places], io);
  }

  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'cli-tls-issue-'));
    for (const name of ['old', 'new']) await runCli(['tls', 'init', '--out', join(folder, name)], new FakeIo());
  });

  afterAll(() => rmSync(folder, { recursive: true }));

  it('refuses to replace a key file that belongs to no certificate', async () => {
    writeFileSync(join(folder, 'backup.key'), 'a passphrase');
    expect(await issue('old', 'backup', '.')).toBe(1);
    expect(io.stderr.text).toContain('backup.key is there already');
    expect(read('backup.key')).toBe('a passphrase');
  });

  it('refuses to replace the certificate of an authority beside its key', async () => {
    const before = read('old/ca.pem');
    expect(await issue('new', 'ann', 'old')).toBe(1);
    expect(read('old/ca.pem')).toBe(before);
    expect(await issue('old', 'ann', 'old')).toBe(0);
  });

  it('renews in silence, and warns when it replaces the trusted authority', async () => {
    expect([await issue('old', 'ann', 'ann'), await issue('old', 'ann', 'ann'), io.stderr.text]).toEqual([0, 0, '']);
    expect(await issue('new', 'ann', 'ann')).toBe(0);
    expect(io.stderr.text).toContain('ca.pem held another authority');
    expect(read('ann/ca.pem')).toBe(read('new/ca.pem'));
  });
});
