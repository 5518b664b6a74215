import { MAX_FEATURE_LEVEL } from '@synod/jobs';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { systemClock, systemTimers } from '@synod/observability';
import { SseParser } from '@synod/testkit';
import type { ReceivedEvent } from '@synod/testkit';
import type { OpenApiDocument } from '../api/http/document.js';
import { Coordinator } from '../coordinator.js';
import type { FeatureOptions } from '../features.js';
import { openDurable } from '../kernel/storage/data-directory.js';
import { quiet } from './basics.spec-support.js';

const time = { clock: systemClock, timers: systemTimers, logger: quiet };

/** An HTTP response. */
export interface Answer {
  readonly status: number;
  readonly headers: Headers;
  readonly text: string;
  /** The parsed body, or undefined if the body isn't JSON. */
  readonly json: Record<string, unknown> | undefined;
}

/** A single real coordinator with a temporary data directory, which tests call over HTTP. */
export class HttpBench {
  private constructor(
    readonly coordinator: Coordinator,
    readonly url: string,
    /** The address of the coordinator's gRPC server. */
    readonly address: string,
    private readonly directory: string,
  ) {}

  /** Resolves when the cluster is at `featureLevel`, which is at least `MIN_SERVING_LEVEL`. */
  static async start(
    featureLevel = MAX_FEATURE_LEVEL,
    options: Pick<FeatureOptions, 'bundles' | 'valueStore'> = {},
  ): Promise<HttpBench> {
    const directory = mkdtempSync(join(tmpdir(), 'synod-http-'));
    const durable = await openDurable(
      { directory, id: 'c1', address: '127.0.0.1:1', clusterName: 'synod', initialMembers: undefined },
      time,
    );
    const coordinator = new Coordinator({
      ...time,
      ...options,
      durable,
      security: { insecure: true },
      directory,
      address: '127.0.0.1:1',
      version: 'test',
      featureLevel,
      httpAddress: '127.0.0.1:0',
      discovery: { nodeStore: 'embedded', consul: undefined } as never,
      die: (reason) => {
        throw new Error(reason);
      },
    });
    const address = await coordinator.start('127.0.0.1:0');
    const bench = new HttpBench(coordinator, `http://${coordinator.httpAddress ?? ''}`, address, directory);
    await bench.atLevel(featureLevel);
    return bench;
  }

  /** Waits until the cluster has reached the given feature level. */
  private async atLevel(featureLevel: number): Promise<void> {
    for (;;) {
      const { json } = await this.get('/v1/cluster');
      const [member] = (json?.['members'] ?? []) as { readonly featureLevel?: number }[];
      if (member?.featureLevel === featureLevel) return;
    }
  }

  async call(method: string, path: string, body?: unknown, headers: Record<string, string> = {}): Promise<Answer> {
    const sent = body === undefined ? {} : { body: JSON.stringify(body) };
    const type = body === undefined ? {} : { 'content-type': 'application/json' };
    const response = await fetch(`${this.url}${path}`, { method, ...sent, headers: { ...type, ...headers } });
    const text = await response.text();
    const isJson = (response.headers.get('content-type') ?? '').includes('json');
    const json = isJson && text !== '' ? (JSON.parse(text) as Record<string, unknown>) : undefined;
    return { status: response.status, headers: response.headers, text, json };
  }

  get(path: string, headers: Record<string, string> = {}): Promise<Answer> {
    return this.call('GET', path, undefined, headers);
  }

  post(path: string, body?: unknown, headers: Record<string, string> = {}): Promise<Answer> {
    return this.call('POST', path, body, headers);
  }

  /** Submits one job and returns its id. */
  async submit(spec: object = { exec: { command: 'true' } }): Promise<string> {
    const { status, json, text } = await this.post('/v1/jobs', spec);
    if (status !== 201) throw new Error(`submit: ${String(status)} ${text}`);
    return String(json?.['jobId']);
  }

  async document(): Promise<OpenApiDocument> {
    return (await this.get('/openapi.json')).json as unknown as OpenApiDocument;
  }

  async stop(): Promise<void> {
    await this.coordinator.stop();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Reads server-sent events from an HTTP response. */
export class EventReader {
  private readonly parser = new SseParser();
  private readonly events: ReceivedEvent[] = [];

  private constructor(
    private readonly reader: { read(): Promise<{ done: boolean; value?: Uint8Array | undefined }> },
    private readonly abort: AbortController,
  ) {}

  /** Opens the stream. Throws unless the response has status 200 and a body. */
  static async open(url: string, headers: Record<string, string> = {}): Promise<EventReader> {
    const abort = new AbortController();
    const response = await fetch(url, { headers: { accept: 'text/event-stream', ...headers }, signal: abort.signal });
    if (response.status !== 200 || response.body === null) {
      throw new Error(`${String(response.status)} ${await response.text()}`);
    }
    return new EventReader(response.body.getReader(), abort);
  }

  /** The next event, with its data parsed as JSON. Returns undefined at the end of the stream. */
  async next(): Promise<{ readonly id: string; readonly event: string; readonly data: unknown } | undefined> {
    for (;;) {
      const event = this.events.shift();
      if (event !== undefined) return { ...event, data: JSON.parse(event.data) as unknown };
      const { done, value } = await this.reader.read();
      if (done || value === undefined) return undefined;
      this.events.push(...this.parser.take(value));
    }
  }

  close(): void {
    this.abort.abort();
  }
}
