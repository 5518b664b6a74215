import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { buffer } from 'node:stream/consumers';
import { setTimeout } from 'node:timers/promises';
import type { RunningApp } from '@synod/observability';
import { connect, receiveValue } from '@synod/rpc';
import { HANG_LIMIT_MS } from '@synod/testkit';
import { services } from '@synod/wire';
import { bootstrap } from '../../bootstrap.js';

export type Headers = Record<string, string>;

export interface Answer {
  readonly status: number;
  readonly bytes: Buffer;
  /** The parsed body, or an empty object if the body isn't JSON. */
  readonly json: Record<string, unknown>;
}

export interface ClusterStatus {
  readonly verdict: string;
  readonly valueStore?: { available: boolean; values: string; usedBytes: string; warnings: string[] };
}

export function refOf(bytes: Uint8Array) {
  return { sha256: createHash('sha256').update(bytes).digest('hex'), sizeBytes: bytes.length };
}

export const refusedWith = (status: number, code: string) => ({ status, json: { code } });

/** Repeats `check` until it no longer throws. */
export async function eventually(check: () => Promise<void> | void): Promise<void> {
  const giveUpAtMs = Date.now() + HANG_LIMIT_MS;
  for (;;) {
    try {
      return await check();
    } catch (error) {
      if (Date.now() > giveUpAtMs) throw error;
      await setTimeout(20);
    }
  }
}

/** Returns the paths of the objects in a directory store, without its markers. */
export function objectsIn(store: string): string[] {
  const folders = existsSync(store) ? readdirSync(store).filter((name) => name !== 'markers') : [];
  return folders.flatMap((folder) => readdirSync(join(store, folder)).map((name) => join(store, folder, name))).sort();
}

/** A real coordinator in this process, which tests call over HTTP. */
export class TestCoordinator {
  constructor(readonly app: RunningApp) {}

  get address(): string {
    return this.app.address ?? '';
  }

  get url(): string {
    return `http://${this.app.httpAddress ?? ''}`;
  }

  async fetch(path: string, init: RequestInit = {}): Promise<Answer> {
    const response = await fetch(`${this.url}${path}`, init);
    const bytes = Buffer.from(await response.arrayBuffer());
    const isJson = response.headers.get('content-type')?.includes('json') === true;
    return { status: response.status, bytes, json: isJson ? (JSON.parse(bytes.toString()) as Answer['json']) : {} };
  }

  send(method: string, path: string, body: object = {}, headers: Headers = {}): Promise<Answer> {
    return this.fetch(path, {
      method,
      body: JSON.stringify(body),
      headers: { 'content-type': 'application/json', ...headers },
    });
  }

  upload(bytes: Uint8Array, headers: Headers = {}): Promise<Answer> {
    return this.fetch('/v1/values', { method: 'POST', body: bytes, headers });
  }

  download(jobId: string, bytes: Uint8Array, headers: Headers = {}): Promise<Answer> {
    return this.fetch(`/v1/jobs/${jobId}/values/${refOf(bytes).sha256}`, { headers });
  }

  /** Uploads a payload, submits a job with it, and returns the job's id. */
  async submitWith(payload: Uint8Array, spec: object = {}, headers: Headers = {}): Promise<string> {
    const uploaded = await this.upload(payload, headers);
    expect(uploaded).toMatchObject({ status: 200, json: { ...refOf(payload), sizeBytes: String(payload.length) } });
    const job = { handler: { handler: 'resize', payloadRef: uploaded.json }, ...spec };
    const { status, json } = await this.send('POST', '/v1/jobs', job, headers);
    expect({ status, json }).toMatchObject({ status: 201 });
    return String(json['jobId']);
  }

  async tokenOf(request: object): Promise<Headers> {
    const { json } = await this.send('POST', '/v1/tokens', request);
    return { authorization: `Bearer ${String(json['token'])}` };
  }

  async status(): Promise<ClusterStatus> {
    return (await this.fetch('/v1/cluster')).json as unknown as ClusterStatus;
  }
}

export async function backUp({ address }: TestCoordinator, path: string): Promise<void> {
  const client = connect(services.ClusterService, address, { insecure: true });
  writeFileSync(path, await buffer(receiveValue(client.makeBackup({}), { signal: undefined })));
  client.close();
}

/** Starts coordinators in a temporary directory, and cleans up after them. */
export class Site {
  private readonly directory = mkdtempSync(join(tmpdir(), 'synod-values-'));
  private readonly apps: RunningApp[] = [];

  path(name: string): string {
    return join(this.directory, name);
  }

  /** Starts a coordinator whose data directory has the given name. */
  async start(name: string, ...args: string[]): Promise<TestCoordinator> {
    const listen = args.includes('--listen') ? [] : ['--listen', await freeAddress()];
    const common = ['--data', this.path(name), '--http-listen', '127.0.0.1:0', '--log-level', 'silent', ...listen];
    const app = await bootstrap([...common, ...args], { SYNOD_ACCESS: 'open' });
    this.apps.push(app);
    return new TestCoordinator(app);
  }

  /** Starts a group with one coordinator for each list of arguments. */
  async startGroup<const Args extends readonly string[][]>(...argsOfEach: Args) {
    const addresses = await Promise.all(argsOfEach.map(freeAddress));
    const members = addresses.map((address, index) => `c${index + 1}=${address}`).join();
    const started = argsOfEach.map((args, index) => {
      const id = `c${index + 1}`;
      return this.start(id, '--id', id, '--listen', addresses[index] ?? '', '--initial-members', members, ...args);
    });
    return (await Promise.all(started)) as { [Index in keyof Args]: TestCoordinator };
  }

  async stop(): Promise<void> {
    await Promise.all(this.apps.map((app) => app.stop()));
    rmSync(this.directory, { recursive: true, force: true });
  }
}

async function freeAddress(): Promise<string> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return `127.0.0.1:${port}`;
}
