import { once } from 'node:events';
import { chmodSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer, type IncomingHttpHeaders, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import { SECRET_MASK } from '@synod/jobs';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { attemptDirectory, dataDirectory } from '../../shared/storage/data-directory.js';
import type { StartOrder } from '../../shared/protocol/guard-protocol.js';
import { bundleEntry, cleanUp, temporaryFolder } from '../../shared/platform/process.spec-support.js';
import { outputOf, shellOrder, startGuard, TestAgent, type RunningGuard } from '../guard.spec-support.js';

let guard: RunningGuard;
let agent: TestAgent;
let folder: string;
let jobs = 0;
const servers: Server[] = [];

beforeAll(async () => {
  folder = temporaryFolder();
  Object.assign(process.env, { SYNOD_TOKEN: 'a', SYNOD_JOIN_TOKEN: 'b', SYNOD_BACKUP_KEY: 'c', INHERITED: 'd' });
  guard = await startGuard(bundleEntry('guard/main.ts', folder, 'guard.cjs'), temporaryFolder());
  agent = await TestAgent.connect(guard.data);
  await agent.welcome();
});

afterAll(() => {
  for (const server of servers) server.close();
  cleanUp();
});

async function run(script: string, rest: Partial<StartOrder>) {
  const order = shellOrder(`job${(jobs += 1)}`, script, rest);
  agent.start(order);
  const ending = await agent.ended(order.key);
  const { work } = attemptDirectory(dataDirectory(guard.data), order.key);
  return {
    ...ending,
    work,
    stdout: outputOf(guard.data, order, 'stdout'),
    stderr: outputOf(guard.data, order, 'stderr'),
  };
}

function secret(content: string | Buffer): string {
  writeFileSync(join(folder, 'db'), content);
  return join(folder, 'db');
}

async function serve(listener: RequestListener): Promise<string> {
  const server = createServer(listener).listen(0, '127.0.0.1');
  servers.push(server);
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

describe('secrets of an attempt', () => {
  test('are read again for each attempt, without the final newline, and masked in both streams', async () => {
    for (const value of ['first value', 'second\nvalue']) {
      const script = 'printf %s "$PW" > got; echo "<$PW>"; printf "marked mark" >&2';
      const ended = await run(script, { secretFiles: { PW: secret(`${value}\n`) }, hidden: [btoa('marked')] });
      expect(ended).toMatchObject({ stdout: `<${SECRET_MASK}>\n`, stderr: `${SECRET_MASK} mark` });
      expect(readFileSync(join(ended.work, 'got'), 'utf8')).toBe(value);
    }
  });

  test.each(['\uFEFFpassword\r\n', 'password\n\n'])('arrive as typed from a file that is saved as %j', async (text) => {
    const ended = await run('printf %s "$PW" > got', { secretFiles: { PW: secret(text) } });
    expect(readFileSync(join(ended.work, 'got'), 'utf8')).toBe('password');
  });

  test.each([
    ['is saved as UTF-16', () => secret(Buffer.from('\uFEFFpassword', 'utf16le'))],
    ['is not on this host', () => join(folder, 'missing')],
    ['is not a file', () => folder],
    ['is empty', () => secret('\n')],
    ['is not text', () => secret('a\0b')],
    ['is larger', () => secret('x'.repeat(70_000))],
  ])('keep it from starting when one %s', async (why, file) => {
    const ended = await run('true', { secretFiles: { PW: file() } });
    expect(ended).toMatchObject({ outcome: 'failed', exitCode: 126, startedAtMs: null });
    expect(ended.message).toContain(why);
  });

  test('are never those in the environment of its agent', async () => {
    expect((await run('echo $SYNOD_TOKEN $SYNOD_JOIN_TOKEN $SYNOD_BACKUP_KEY $INHERITED', {})).stdout).toBe('d\n');
  });

  test('go as headers to the origin of the request alone, and are masked in the answer', async () => {
    const seen: IncomingHttpHeaders[] = [];
    const other = await serve((request, response) => {
      seen.push(request.headers);
      response.setHeader('etag', 'marked').end('you said sesame');
    });
    const url = await serve((request, response) => {
      seen.push(request.headers);
      response.writeHead(302, { location: `${other}?sesame` }).end();
    });
    const request = {
      method: 'GET',
      url,
      headers: { 'X-Marked': 'marked' },
      body: '',
      maxRedirects: 1,
      expectedStatuses: [{ from: 200, to: 200 }],
      requestTimeoutMs: HANG_LIMIT_MS,
      rules: { privateRedirects: true, forbidPrivate: false },
    };
    const { result = '', resultMasked } = await run('', {
      request,
      secretFiles: { 'X-Door': secret('sesame') },
      hidden: [btoa('marked')],
    });
    expect(seen.map((headers) => [headers['x-door'], headers['x-marked']])).toEqual([
      ['sesame', 'marked'],
      [undefined, undefined],
    ]);
    expect(atob(result)).toContain(`you said ${SECRET_MASK}`);
    expect(atob(result)).not.toMatch(/sesame|marked/);
    expect(resultMasked).toBe(true);

    const intact = await serve((_, response) => response.writeHead(200, { 'x-echo': 'marked' }).end(SECRET_MASK));
    const ending = await run('', { request: { ...request, url: intact }, hidden: [btoa('marked')] });
    expect(ending).toMatchObject({ outcome: 'succeeded', resultMasked: false });
  });

  test.each([
    ['/exports/sesame/orders.csv', true],
    [SECRET_MASK, false],
  ])('the ending of a command with the result %s has resultMasked: %s', async (text, resultMasked) => {
    expect(await run(`echo '${text}' > "$SYNOD_RESULT"`, { hidden: [btoa('sesame')] })).toMatchObject({ resultMasked });
  });
});

(process.getuid?.() === 0 ? describe : describe.skip)('an attempt that root starts as another user', () => {
  const nobody = { user: 'nobody', confined: true };

  test.each([true, false])(
    'works in a directory that it reaches by its path, and no later job does (confined: %s)',
    async (confined) => {
      const first = await run('echo kept > "$(pwd -P)/file" && pwd -P', { user: 'nobody', confined });
      const work = first.stdout.trim();
      expect(first.outcome).toBe('succeeded');
      expect([first.work, work].filter((it) => existsSync(join(it, 'file')))).toHaveLength(1);
      expect(await run(`cat ${work}/file ${first.work}/file`, nobody)).toMatchObject({ stdout: '' });
    },
  );

  test('gets its variables as they are, whatever they are called', async () => {
    const env = { A: ' $(id) "\'\n*', 'b.c': 'odd', SYNOD_ATTEMPT: '7' };
    const args = [...Object.keys(env), 'SYNOD_ENV_0'];
    expect((await run('', { ...nobody, env, command: 'printenv', args })).stdout).toBe(`${env.A}\nodd\n1\n`);
  });

  test('has none of them in the processes before its command', async () => {
    // With LD_DEBUG, glibc's loader prints the name of each program that it starts.
    const { stderr, outcome } = await run('', { ...nobody, env: { LD_DEBUG: 'libs' }, command: 'true', args: [] });
    expect(outcome).toBe('succeeded');
    expect(stderr).not.toMatch(/setpriv|\/bin\/sh/);
  });

  test('is not put behind a closed directory', async () => {
    const cwd = join(temporaryFolder(), 'open');
    mkdirSync(cwd);
    chmodSync(cwd, 0o755);
    chmodSync(dirname(cwd), 0o700);
    expect(await run('echo ran', { ...nobody, cwd })).toMatchObject({ exitCode: 126, stdout: '' });
  });
});
