import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { Client } from '@grpc/grpc-js';
import type { LogFields, Logger, ProcessRole } from '@synod/base';
import { createAuthority, issueCertificate } from '@synod/certificates';
import type { Certificate } from '@synod/certificates';
import { services } from '@synod/wire';
import { connect, createRpcServer, unimplemented } from './index.js';
import type { ConnectOptions, Handlers, RpcError, RpcSecurity, RpcServer, RpcServerOptions } from './index.js';

export const PLAIN: RpcSecurity = { insecure: false };

export type JobHandlers = Handlers<typeof services.JobService>;

/** Handlers for JobService. Methods that aren't given are unimplemented. */
export function jobHandlers(handlers: Partial<JobHandlers>): JobHandlers {
  const none = unimplemented;
  return {
    submitJob: none,
    submitJobs: none,
    submitStream: none,
    getJob: none,
    listJobs: none,
    cancelJob: none,
    retryJob: none,
    changeJob: none,
    signalJob: none,
    sendMessage: none,
    getJobTimeline: none,
    getTaskMap: none,
    getStepNeeds: none,
    countWaitingSteps: none,
    listWaitingSteps: none,
    listStuckJobs: none,
    countJobs: none,
    countQueuedJobs: none,
    getStats: none,
    getJobLines: none,
    resubmitJob: none,
    cancelJobs: none,
    retryJobs: none,
    deleteJob: none,
    deleteJobs: none,
    changeJobs: none,
    explainJob: none,
    planJobs: none,
    checkFence: none,
    watchEvents: none,
    getJobLogs: none,
    ...handlers,
  };
}

/** Returns the RpcError that a call rejects with. Fails the test if the call succeeds. */
export async function failure(promise: Promise<unknown>): Promise<RpcError> {
  return promise.then(
    () => Promise.reject(new Error('it succeeded')),
    (error: unknown) => error as RpcError,
  );
}

/**
 * A matcher for `toThrow` that accepts an error with this code. It is typed as `Error` only because Jest's types
 * require that.
 */
export function withCode(code: string): Error {
  return expect.objectContaining({ code }) as Error;
}

export function withFacts(facts: object): Error {
  return expect.objectContaining({ facts }) as Error;
}

export interface RecordedLine {
  readonly fields: LogFields;
  readonly message: string;
}

export function recordingLogger(): Logger & { readonly lines: RecordedLine[] } {
  const lines: RecordedLine[] = [];
  const record = (fields: LogFields, message: string) => void lines.push({ fields, message });
  const logger = { lines, debug: record, info: record, warn: record, error: record, child: () => logger };
  return logger;
}

/** Servers and clients of one test file, closed after each test. */
export class Bench {
  readonly #servers: RpcServer[] = [];
  readonly #clients: Client[] = [];

  async serve(handlers: Partial<JobHandlers>, options: Partial<RpcServerOptions> = {}, address = '127.0.0.1:0') {
    const server = createRpcServer({ security: PLAIN, ...options }).addService(
      services.JobService,
      jobHandlers(handlers),
    );
    this.#servers.push(server);
    return server.listen(address);
  }

  client(address: string, security: RpcSecurity = PLAIN, options: ConnectOptions = {}) {
    return this.keep(connect(services.JobService, address, security, options));
  }

  keep<C extends Client>(client: C): C {
    this.#clients.push(client);
    return client;
  }

  server(options: Partial<RpcServerOptions> = {}): RpcServer {
    const server = createRpcServer({ security: PLAIN, ...options });
    this.#servers.push(server);
    return server;
  }

  async close(): Promise<void> {
    for (const client of this.#clients.splice(0)) client.close();
    await Promise.all(this.#servers.splice(0).map((server) => server.stop(0)));
  }
}

export const hasOpenssl = spawnSync('openssl', ['version']).status === 0;

/**
 * A certificate authority for tests. It issues certificates for 127.0.0.1 and writes their files to a temporary
 * directory.
 */
export class TestAuthority {
  private constructor(
    readonly folder: string,
    private readonly authority: Certificate,
  ) {
    writeFileSync(this.caFile, authority.cert);
  }

  static async create(): Promise<TestAuthority> {
    return new TestAuthority(mkdtempSync(join(tmpdir(), 'rpc-tls-')), await createAuthority(DAY_MS));
  }

  get caFile(): string {
    return join(this.folder, 'ca.pem');
  }

  /** Issues a new certificate for a process and writes its files. */
  async issue(role: ProcessRole, name: string, validForMs = DAY_MS): Promise<MutualTls> {
    const request = { role, name, hosts: ['127.0.0.1', 'localhost'], validForMs };
    const { cert, key } = await issueCertificate(this.authority, request);
    const files = { tlsCertFile: join(this.folder, `${name}.pem`), tlsKeyFile: join(this.folder, `${name}.key`) };
    writeFileSync(files.tlsCertFile, cert);
    writeFileSync(files.tlsKeyFile, key);
    return { insecure: false, ...files, tlsCaFile: this.caFile };
  }

  /** Issues a certificate with the openssl command, with these subject alternative names and every key usage. */
  foreign(name: string, subjectAltName: string): MutualTls {
    const file = (ending: string) => join(this.folder, `${name}.${ending}`);
    const openssl = (...args: string[]) => execFileSync('openssl', args, { stdio: 'ignore', cwd: this.folder });
    writeFileSync(join(this.folder, 'ca.key'), this.authority.key);
    writeFileSync(file('cnf'), `subjectAltName=${subjectAltName}\n`);
    const newKey = ['-newkey', 'ec', '-pkeyopt', 'ec_paramgen_curve:prime256v1', '-nodes', '-keyout', file('key')];
    openssl('req', ...newKey, '-subj', `/CN=${name}`, '-out', file('csr'));
    const sign = ['-CA', 'ca.pem', '-CAkey', 'ca.key', '-CAcreateserial', '-days', '2', '-extfile', file('cnf')];
    openssl('x509', '-req', '-in', file('csr'), ...sign, '-out', file('pem'));
    return { insecure: false, tlsCertFile: file('pem'), tlsKeyFile: file('key'), tlsCaFile: this.caFile };
  }

  remove(): void {
    rmSync(this.folder, { recursive: true });
  }
}

export type MutualTls = RpcSecurity & Readonly<Record<'tlsCertFile' | 'tlsKeyFile' | 'tlsCaFile', string>>;

const DAY_MS = 86_400_000;
