import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { useCli } from '../../testing/cli-bench.spec-support.js';

const cli = useCli();

describe('contexts', () => {
  let HOME: string;
  beforeEach(() => (HOME = mkdtempSync(join(tmpdir(), 'synod-home-'))));
  afterEach(() => rmSync(HOME, { recursive: true }));

  async function said(line: string): Promise<string> {
    cli.freshIo({ HOME });
    const status = await cli.run(...line.split(' '));
    return `${status} ${cli.io.stdout.text}${cli.io.stderr.text}`;
  }

  it('are created by login, selected permanently or for one command, and removed by logout', async () => {
    await said('login guest');
    await said('login prod --token synod_secret');
    expect(await said('whoami')).toMatch(/^0 token ann/);
    expect(await said('whoami --context guest')).toMatch(/^0 not known/);
    await said('context use guest');
    expect(await said('context list')).toMatch(/\nguest \* +127.*\nprod +127/);
    await said('logout prod');
    expect(await said('context use prod')).toBe('3 synod: no context prod: there is guest\n');
  });

  it('are repaired by a login if the file of their session is damaged', async () => {
    await said('login guest');
    const damaged = '# The token is a session of single sign-on.\naddress: [\n';
    writeFileSync(join(HOME, '.config/synod/contexts/prod.yaml'), damaged);
    expect(await said('login prod --token synod_secret')).toMatch(/^0 .*lasts until it expires/s);
    expect(await said('whoami')).toMatch(/^0 token ann/);
  });

  it('keep no token that the cluster doesn’t know, and give none to another address', async () => {
    expect(await said('login --token synod_other')).toMatch(/^1 .*not valid/);
    expect(await said('context list')).toContain('no contexts');
    await said('login prod --token synod_secret');
    expect(await said('whoami --context prod --address 127.0.0.1:1')).toMatch(/^2 .*the context prod is for/);
    expect(await said('login ../prod')).toMatch(/^2 /);
  });
});
