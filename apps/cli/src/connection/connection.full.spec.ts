import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { createServer as createWebServer } from 'node:http';
import { connect, createServer, type AddressInfo, type Server, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { createServer as createTlsServer } from 'node:tls';
import {
  acceptStream,
  apiError,
  bidi,
  createRpcServer,
  rpcError,
  type RpcSecurity,
  type RpcServer,
  type ServiceConstructor,
  unary,
  unimplemented,
} from '@synod/rpc';
import { services } from '@synod/wire';
import { runCli } from '../bootstrap.js';
import { useCli } from '../testing/cli-bench.spec-support.js';
import { COMMAND_WORDS, commandLine, LEAVES, WITHOUT_CLUSTER } from '../testing/command-lines.spec-support.js';
import { FakeIo } from '../testing/fake-io.spec-support.js';

const cli = useCli();
const names = Object.keys(COMMAND_WORDS);

const hasOpenssl = spawnSync('openssl', ['version']).status === 0;
if (!hasOpenssl) process.stderr.write('skipped: connections by TLS (there is no openssl command)\n');

/** Functions that close the servers started by a test. They run after the test. */
const closing: (() => unknown)[] = [];
afterEach(async () => {
  for (const close of closing.splice(0)) await close();
});

async function listening(server: Server): Promise<string> {
  const sockets = new Set<Socket>();
  server.on('connection', (socket: Socket) => {
    sockets.add(socket);
    socket.on('error', () => undefined);
  });
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  closing.push(() => {
    for (const socket of sockets) socket.destroy();
    return new Promise((resolve) => server.close(resolve));
  });
  return `127.0.0.1:${String((server.address() as AddressInfo).port)}`;
}

const webServer = () => listening(createWebServer((_request, response) => response.end('hello')));

/** Starts a gRPC server without any coordinator services, like a registry. */
async function nonCoordinator(security: RpcSecurity): Promise<string> {
  const server: RpcServer = createRpcServer({ security, reflection: false });
  closing.push(() => server.stop(0));
  return server.listen('127.0.0.1:0');
}

/** Starts a coordinator that gives no definite answer to a submission, and has forgotten it by its retry. */
async function forgetfulCoordinator(): Promise<string> {
  const handlers: Record<string, unknown> = {
    getStamp: unary(() => ({ stamp: '1' })),
    // The first try is on the stream, and its repeat is a call.
    submitStream: bidi((stream, call) => {
      acceptStream(stream);
      stream.on('data', () => call.fail(apiError('OUTCOME_UNKNOWN', 'no answer')));
    }),
    submitJob: unary(() => Promise.reject(rpcError('OUT_OF_RANGE', 'WRITE_EXPIRED', 'too old'))),
  };
  const allHandlers = new Proxy(handlers, { get: (_, rpc: string) => handlers[rpc] ?? unimplemented });
  const server = createRpcServer({ security: { insecure: false }, reflection: false });
  for (const service of [services.ClusterService, services.JobService])
    server.addService<ServiceConstructor>(service, allHandlers);
  closing.push(() => server.stop(0));
  return server.listen('127.0.0.1:0');
}

/**
 * Starts a proxy in front of the server at `address`. The proxy closes each connection when the client sends data for
 * the second time, which is in the middle of the client's first call.
 */
function breaksOff(address: string): Promise<string> {
  const port = Number(address.split(':')[1]);
  return listening(
    createServer((socket) => {
      const behind = connect(port, '127.0.0.1').on('error', () => undefined);
      let parts = 0;
      socket.on('close', () => behind.destroy());
      behind.on('close', () => socket.destroy());
      behind.on('data', (data) => socket.write(data));
      socket.on('data', (data) => {
        parts += 1;
        if (parts > 1) socket.destroy();
        else behind.write(data);
      });
    }),
  );
}

/**
 * Runs a command and returns its error line. Asserts that there is exactly one line, that the status is 4, and that
 * stdout is empty.
 */
async function errorLineOf(argv: readonly string[], env: Record<string, string>): Promise<string> {
  const io = new FakeIo(env);
  const status = await runCli(argv, io);
  expect({ argv, status, stdout: io.stdout.text }).toEqual({ argv, status: 4, stdout: '' });
  // On a very busy machine, the CLI may print a "still trying" notice before the error. Remove that notice.
  const text = io.stderr.text.replace(/^synod: the cluster does not answer at [^\n]*; still trying, [^\n]*\n/, '');
  expect(text).toMatch(/^synod: [^\n]*\n$/);
  expect(text).not.toMatch(/Error:|ECONN|UNAVAILABLE|\bat .*:\d+:\d+/);
  return text;
}

it('every command that talks to a cluster is tried here', () => {
  expect(names.toSorted()).toEqual(LEAVES.filter((leaf) => !WITHOUT_CLUSTER.has(leaf)).toSorted());
});

interface Fault {
  /** Starts the faulty server and returns its address. */
  readonly at: () => Promise<string> | string;
  readonly says: (address: string) => string;
  /** Returns the environment variables to set for the CLI, in addition to the one with the coordinator's address. */
  readonly env?: () => Record<string, string>;
  readonly needsTls?: boolean;
}

/** Connection faults that are tested with every command. */
const FAULTS: Readonly<Record<string, Fault>> = {
  'nobody listens': {
    at: () => '127.0.0.1:1,127.0.0.1:2',
    says: () =>
      'synod: no coordinator reachable: nothing listens at 127.0.0.1:1, 127.0.0.1:2; start a cluster (npm start, or synod dev), ' +
      'or give the right --address or SYNOD_ADDRESS\n',
  },
  'a web server': {
    at: webServer,
    says: (address) => `a web server answers at ${address}, not the gRPC port of a coordinator; give that port`,
  },
  'a coordinator whose connections break amid calls': {
    // The proxy cuts the connection before any call completes, so the server behind it needn't be a real coordinator.
    at: async () => breaksOff(await nonCoordinator({ insecure: false })),
    says: (address) => `no coordinator reachable: calls to ${address} break off; is that a coordinator`,
  },
  'a gRPC server that is no coordinator': {
    at: () => nonCoordinator({ insecure: false }),
    says: () => 'does not know this request: give the --address of a coordinator',
  },
  'TLS, and the caller has none': {
    at: () => nonCoordinator({ ...certificate('wanted', 'IP:127.0.0.1'), insecure: false }),
    says: (address) => `no coordinator reachable: ${address} wants TLS; give --tls-ca FILE`,
    needsTls: true,
  },
};

/** Connection faults that are tested with only one command, because all commands share the same error path. */
const RARER_FAULTS: Readonly<Record<string, Fault>> = {
  'takes connections and ends them': {
    at: () => listening(createServer((socket) => socket.destroy())),
    says: (address) => `${address} closes connections; is that a coordinator`,
  },
  'takes connections and says nothing': {
    at: () => listening(createServer()),
    says: (address) => `${address} takes connections and says nothing; is that a coordinator`,
  },
  'a host that is not there': {
    at: () => 'nowhere.invalid:7401',
    env: () => ({ SYNOD_INSECURE: 'true' }),
    says: () => 'there is no host of the name of nowhere.invalid:7401; give the right --address',
  },
  'several addresses: the advice is for what tells most': {
    at: async () => `127.0.0.1:1,${await webServer()}`,
    says: () => 'not the gRPC port of a coordinator; nothing listens at 127.0.0.1:1; give that port',
  },
  'TLS where there is none': {
    at: () => nonCoordinator({ insecure: false }),
    env: () => ({ SYNOD_TLS_CA: certificate('own', 'IP:127.0.0.1').tlsCertFile }),
    says: (address) => `${address} does not speak TLS; leave the --tls flags`,
    needsTls: true,
  },
  'a certificate of another authority': {
    at: () => nonCoordinator({ ...certificate('theirs', 'IP:127.0.0.1'), insecure: false }),
    env: () => ({ SYNOD_TLS_CA: certificate('ours', 'IP:127.0.0.1').tlsCertFile }),
    says: (address) => `the certificate of ${address} is not of an authority that is trusted here; give --tls-ca FILE`,
    needsTls: true,
  },
  'a certificate that has expired': {
    at: async () => listening(createTlsServer(await expiredCertificate())),
    env: () => ({ SYNOD_TLS_CA: pem('expired-ca') }),
    says: (address) => `the certificate of ${address} has expired; put a new one in its place there`,
  },
  'a certificate for another name': {
    at: () => nonCoordinator({ ...certificate('elsewhere', 'DNS:elsewhere.example'), insecure: false }),
    env: () => ({ SYNOD_TLS_CA: pem('elsewhere') }),
    says: (address) => `the certificate of ${address} is for other names; give --address with a name that is in it`,
    needsTls: true,
  },
  'a coordinator that wants a certificate of its callers': {
    at: () => nonCoordinator({ ...certificate('mutual', 'IP:127.0.0.1'), tlsCaFile: pem('mutual'), insecure: false }),
    env: () => ({ SYNOD_TLS_CA: pem('mutual') }),
    says: (address) =>
      `${address} refuses callers without a certificate of its authority; give --tls-cert FILE and --tls-key FILE, or for single sign-on the port of --token-listen`,
    needsTls: true,
  },
};

describe('when no coordinator is reachable, one line gives the cause and advice, with status 4', () => {
  const possible = (faults: typeof FAULTS) =>
    Object.entries(faults).filter(([, { needsTls }]) => needsTls !== true || hasOpenssl);

  /**
   * Runs CLI commands against a faulty server, and returns the commands that printed an unexpected error message. The
   * commands run concurrently, because each one retries for a few seconds. One server is started for every eight
   * commands, because a single server would be too slow to accept all the connections.
   */
  const unexpectedMessages = async ({ at, says, env }: Fault, commands: readonly string[]) => {
    const results = [];
    let address = '';
    for (const [index, command] of commands.entries()) {
      if (index % 8 === 0) address = await at();
      const wanted = says(address.split(',')[0] ?? '');
      const line = errorLineOf(commandLine(command), { ...env?.(), SYNOD_ADDRESS: address });
      results.push(line.then((text) => ({ command, text, wanted })));
      // Yield to the event loop. Starting all commands at once would block it until their connections time out.
      await setImmediate();
    }
    return (await Promise.all(results)).filter(({ text, wanted }) => !text.includes(wanted));
  };

  it.each(possible(FAULTS))('for every command: %s', async (_fault, fault) => {
    expect(await unexpectedMessages(fault, names)).toEqual([]);
  });

  it(`for one of them: ${Object.keys(RARER_FAULTS).join('; ')}`, async () => {
    const results = possible(RARER_FAULTS).map(([, fault]) => unexpectedMessages(fault, ['jobs']));
    expect((await Promise.all(results)).flat()).toEqual([]);
  });
});

it('a submission whose answer is lost says that the job may still run, and how to repeat it without a second one', async () => {
  const text = await errorLineOf(['submit', '--', 'true'], { SYNOD_ADDRESS: await forgetfulCoordinator() });
  expect(text).toMatch(/; the job may still run: .* --idempotency-key synod-auto-[\w-]{36}\n$/);
});

it('a submission that was never sent does not say that the job may still run', async () => {
  const text = await errorLineOf(['submit', '--', 'true'], { SYNOD_ADDRESS: await breaksOff(cli.cluster.address) });
  expect(text).toMatch(/calls to .* break off/);
  expect(text).not.toContain('may still run');
});

describe('errors that are detected without a connection', () => {
  it('a missing TLS file is a usage error', async () => {
    cli.freshIo();
    await expect(cli.run('jobs', '--tls-ca', '/nowhere/ca.pem')).resolves.toBe(2);
    expect(cli.io.stderr.text).toMatch(/^synod: [^\n]*\/nowhere\/ca\.pem[^\n]*--tls-ca can't be read[^\n]*\n$/);
  });

  it('an expired client certificate is reported as expired', async () => {
    const { cert, key } = await expiredCertificate();
    writeFileSync(pem('expired'), cert + key);
    cli.freshIo();
    const files = ['--tls-ca', pem('expired-ca'), '--tls-cert', pem('expired'), '--tls-key', pem('expired')];
    await expect(cli.run('jobs', ...files)).resolves.toBe(2);
    expect(cli.io.stderr.text).toMatch(/^synod: The certificate "[^\n]*expired\.pem"[^\n]* expired at [^\n]*\n$/);
  });

  it.each([['nowhere'], ['127.0.0.1:99999'], [':7401'], ['http://127.0.0.1:7401']])(
    'an address that is none (%s) is wrong usage, and the line says what one looks like',
    async (address) => {
      cli.freshIo();
      await expect(cli.run('jobs', '--address', address)).resolves.toBe(2);
      expect(cli.io.stderr.text).toMatch(/^synod: [^\n]*host:port[^\n]*\n$/);
    },
  );
});

describe('a coordinator that dies during a wait', () => {
  const runsOn = async () => {
    cli.cluster.fate = { runsOn: true };
    await cli.run('submit', '--', 'sleep', '60');
    cli.freshIo();
  };

  /**
   * Starts `job wait` with this timeout, stops the coordinator, and returns the command's exit status. Returns
   * undefined if the command timed out before it reported the outage, which can happen on a slow machine.
   */
  async function waitThroughOutage(timeoutSeconds: number): Promise<number | undefined> {
    await runsOn();
    cli.io.quietMs = 500;
    const waiting = cli.run('job', 'wait', 'j1', '--timeout', `${timeoutSeconds}s`);
    await Promise.race([cli.cluster.watched, waiting]);
    await cli.cluster.stop();
    const status = await waiting;
    return status === 124 && !cli.io.stderr.text.includes('still trying') ? undefined : status;
  }

  it('is reported in one line, and the wait continues until its timeout', async () => {
    let timeoutSeconds = 3;
    let status = await waitThroughOutage(timeoutSeconds);
    while (status === undefined && timeoutSeconds < 48) {
      timeoutSeconds *= 2;
      await cli.start();
      status = await waitThroughOutage(timeoutSeconds);
    }
    expect(status).toBe(124);
    expect(cli.io.stdout.text).toBe('');
    // If the coordinator is slow to stop, the command first says why the job waits.
    expect(cli.io.stderr.text.replace(/^synod: job j1: ready, .*\n/, '')).toBe(
      `synod: the cluster does not answer at ${cli.cluster.address}; still trying, press Ctrl-C to leave\n` +
        `synod: job j1 has not ended within ${timeoutSeconds}s; it goes on\n`,
    );
  });

  it('`run` reports it too, and a second Ctrl-C exits with a hint on how to find the job', async () => {
    cli.cluster.fate = { runsOn: true };
    cli.io.quietMs = 500;
    const running = cli.run('run', '--', 'sleep', '60');
    await cli.cluster.watched;
    await cli.cluster.stop();
    await cli.io.stderr.until('still trying');
    cli.io.pressCtrlC();
    cli.io.pressCtrlC();
    await expect(running).resolves.toBe(130);
    expect(cli.io.stderr.text.split('\n').slice(1)).toEqual([
      'synod: cancelling job j1; press Ctrl-C again to leave at once',
      'synod: left; look at it with: synod job show j1',
      '',
    ]);
  });
});

describe('`run` ends at the first SIGTERM although no coordinator answers', () => {
  /** Presses Ctrl-C, then advances the fake clock by three seconds. */
  const terminate = () => {
    jest.useFakeTimers({ doNotFake: ['nextTick', 'setImmediate', 'queueMicrotask', 'performance', 'hrtime', 'Date'] });
    cli.io.pressCtrlC();
    jest.advanceTimersByTime(3_000);
    jest.useRealTimers();
  };

  it('while it follows its job', async () => {
    cli.cluster.fate = { runsOn: true };
    const running = cli.run('run', '--', 'sleep', '60');
    await cli.cluster.watched;
    await cli.cluster.stop();
    terminate();
    await expect(running).resolves.toBe(130);
    expect(cli.io.stderr.text).toContain('left, as the cluster does not answer: job j1 may run on');
  });

  it('while it submits', async () => {
    const silent = createServer();
    const asked = new Promise((resolve) => silent.once('connection', resolve));
    cli.freshIo({ SYNOD_ADDRESS: await listening(silent) });
    const running = cli.run('run', '--', 'sleep', '60');
    await asked;
    terminate();
    await expect(running).resolves.toBe(130);
    expect(cli.io.stderr.text).toContain('left, as the cluster does not answer');
  });
});

const folder = mkdtempSync(join(tmpdir(), 'synod-cli-tls-'));
afterAll(() => rmSync(folder, { recursive: true, force: true }));

const pem = (name: string): string => join(folder, `${name}.pem`);

/** Creates an expired certificate for a local coordinator. Its CA is written to `expired-ca.pem`. */
async function expiredCertificate(): Promise<{ readonly cert: string; readonly key: string }> {
  const { createAuthority, issueCertificate } = await import('@synod/certificates');
  const authority = await createAuthority(60_000);
  writeFileSync(pem('expired-ca'), authority.cert);
  const request = { role: 'coordinator', name: 'c1', hosts: ['127.0.0.1'], validForMs: -1_000 } as const;
  return issueCertificate(authority, request);
}

/** Creates a self-signed certificate and its key with openssl, once per name. */
function certificate(name: string, subjectAltName: string): { tlsCertFile: string; tlsKeyFile: string } {
  const files = { tlsCertFile: pem(name), tlsKeyFile: join(folder, `${name}.key`) };
  if (existsSync(files.tlsCertFile)) return files;
  const key = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', files.tlsKeyFile];
  const subject = ['-subj', `/CN=${name}`, '-addext', `subjectAltName=${subjectAltName}`];
  execFileSync('openssl', ['req', '-x509', ...key, '-days', '2', ...subject, '-out', files.tlsCertFile], {
    stdio: 'ignore',
  });
  return files;
}
