import { EventEmitter } from 'node:events';
import { types } from 'node:util';
import { ConcurrencyLimiter } from '@synod/rpc';
import Consul from 'consul';
import { DiscoveryError, storeUnavailable } from '../node-store.js';
import { connectionsTo } from './connections.js';
import type { ConsulAddress } from './connections.js';
import { shareRuns } from './share-runs.js';

export interface ConsulOptions extends ConsulAddress {
  readonly token?: string | undefined;
  /** Where to look for nodes; the agent's own if not given. Registration always is at the agent. */
  readonly datacenter?: string | undefined;
  /** Longest wait for an answer that is due at once. Default 2,000 ms, 100 to 60,000. */
  readonly requestTimeoutMs?: number | undefined;
}

export interface ConsulService {
  readonly id: string;
  readonly name: string;
  /** Empty: that of the Consul agent's node. */
  readonly address: string;
  /** 0: none. */
  readonly port: number;
  readonly tags: readonly string[];
  readonly meta: Readonly<Record<string, string>>;
}

export interface ConsulCheck {
  readonly ttlMs: number;
  readonly deregisterAfterMs: number;
}

export interface ServicesAnswer {
  readonly index: bigint;
  readonly services: readonly ConsulService[];
}

const DEFAULT_TIMEOUT_MS = 2_000;

/**
 * Most connections of one store: for what is answered at once, and for watches, one for each kind of node. Consul refuses an address
 * that has more than 200 (`http_max_conns_per_client`), and a host may run many agents.
 */
const MAX_CONNECTIONS = 5;
const MAX_WATCHES = 3;

/** What a blocking query may take longer than its wait: Consul adds up to a sixteenth by itself. */
const BLOCKING_SLACK = 1 / 16;

/** Of Consul's texts, which quote what they were sent. */
const MAX_TEXT_CHARACTERS = 500;

/** Older Consuls close such a connection without a word. */
const TOO_MANY = "; if this host has many connections to it, raise http_max_conns_per_client in Consul's configuration";

/** What to do about a refusal. */
const HINTS: Readonly<Record<number, string>> = {
  403: '; check --consul-token',
  429: TOO_MANY,
};

/** What Consul says of a service or check that it doesn't know (any more): with status 404, or 500 in versions before 1.11. */
const UNKNOWN_ID = /does not have associated TTL|does not exist|unknown (check|service)/i;

type Answer = readonly [response: { readonly headers: Readonly<Record<string, string | undefined>> }, body?: unknown];

/** An error of the package. It has a status when Consul answered; its message has Consul's words only when they are short. */
interface Failure extends NodeJS.ErrnoException {
  readonly statusCode?: number;
  readonly response?: { readonly body?: unknown };
  readonly isTimeout?: boolean;
}

/**
 * What a node store needs of Consul. The one place that calls the `consul` package: a request is cancelled by an event on its context,
 * and `includeResponse` there gives the headers too, of which its types know nothing.
 */
export class ConsulClient {
  private readonly consul: Consul;
  /** Has connections of its own, so that news never wait behind thousands of registrations. */
  private readonly watching: Consul;
  private readonly host: string;
  private readonly timeoutMs: number;
  private readonly turnstile = new ConcurrencyLimiter(MAX_CONNECTIONS);
  /** All that is on this Consul agent: a registry has thousands there, and asks for each of them. */
  private readonly localChecks = shareRuns(() => this.ask((common) => this.consul.agent.check.list(common)));
  /** Requests under way, to be cancelled at close. */
  private readonly open = new Set<EventEmitter>();
  /** When a request last ended otherwise than by its time-out. */
  private heardAtMs = -Infinity;
  private closed = false;

  constructor(private readonly options: ConsulOptions) {
    this.timeoutMs = options.requestTimeoutMs ?? DEFAULT_TIMEOUT_MS;
    this.host = new URL(options.url).host;
    const settings = {
      baseUrl: `${options.url.replace(/\/+$/, '')}/v1`,
      ...(options.token === undefined ? {} : { defaults: { token: options.token } }),
    };
    this.consul = new Consul({ ...settings, agent: connectionsTo(options, MAX_CONNECTIONS) });
    this.watching = new Consul({ ...settings, agent: connectionsTo(options, MAX_WATCHES) });
  }

  /** Registers, or replaces what has this id; passing at once. */
  async register(service: ConsulService, check: ConsulCheck): Promise<void> {
    const { id, name, port, address, tags, meta } = service;
    const body = {
      id,
      name,
      tags: [...tags],
      meta: { ...meta },
      ...(address === '' ? {} : { address }),
      ...(port === 0 ? {} : { port }),
      check: {
        checkid: checkId(id),
        name: `${name} ttl`,
        ttl: `${check.ttlMs}ms`,
        status: 'passing',
        deregistercriticalserviceafter: `${check.deregisterAfterMs}ms`,
      },
    };
    // The types want a time-out for each check, which one with a ttl doesn't have.
    await this.ask((common) => this.consul.agent.service.register({ ...body, ...common } as never));
  }

  async deregister(serviceId: string): Promise<void> {
    await this.askKnown((common) => this.consul.agent.service.deregister({ id: serviceId, ...common }));
  }

  /** Renews the check of a service; false when Consul doesn't know it (any more). */
  pass(serviceId: string): Promise<boolean> {
    return this.askKnown((common) => this.consul.agent.check.pass({ id: checkId(serviceId), ...common }));
  }

  /** Ids of the services on this Consul agent that have this name, with the state of their check. */
  async localServices(name: string): Promise<readonly { readonly id: string; readonly passing: boolean }[]> {
    const [, body] = await this.localChecks();
    return Object.values(this.json(body)).flatMap((value) => {
      const check = value as {
        readonly ServiceID?: unknown;
        readonly ServiceName?: unknown;
        readonly Status?: unknown;
      };
      if (check.ServiceName !== name || typeof check.ServiceID !== 'string') return [];
      return [{ id: check.ServiceID, passing: check.Status === 'passing' }];
    });
  }

  /** Instances of a service whose checks pass, of those that `filter` chooses in Consul's own language. */
  async passing(name: string, filter: string): Promise<ServicesAnswer> {
    const query = { ...this.instancesOf(name), filter };
    return this.services(await this.ask((common) => this.consul.health.service({ ...query, ...common })));
  }

  /** All instances whose checks pass: as soon as something changed since `index`, or after `waitMs`; with index 0 at once. */
  async passingSince(name: string, index: bigint, waitMs: number): Promise<ServicesAnswer> {
    const waits = index !== 0n;
    const query = {
      ...this.instancesOf(name),
      ...(waits ? { index: index.toString(), wait: `${waitMs}ms` } : {}),
    };
    const timeoutMs = this.timeoutMs + (waits ? waitMs * (1 + BLOCKING_SLACK) : 0);
    return this.services(
      await this.request((common) => this.watching.health.service({ ...query, ...common }), timeoutMs),
    );
  }

  /** Cancels all requests and closes connections. */
  close(): void {
    this.closed = true;
    for (const context of [...this.open]) context.emit('cancel');
    this.consul.destroy();
    this.watching.destroy();
  }

  private instancesOf(service: string): { readonly service: string; readonly passing: true; readonly dc?: string } {
    const { datacenter } = this.options;
    return { service, passing: true, ...(datacenter === undefined ? {} : { dc: datacenter }) };
  }

  private services([{ headers }, body]: Answer): ServicesAnswer {
    // Answered by a server without a leader: it may be of any age.
    if (headers['x-consul-knownleader'] === 'false') throw storeUnavailable('consul', 'Consul has no leader');
    if (headers['x-consul-results-filtered-by-acls'] === 'true') {
      throw storeUnavailable('consul', 'the token may not read all services');
    }
    return { index: parseIndex(headers['x-consul-index']), services: Object.values(this.json(body)).map(parseService) };
  }

  /** The package gives what isn't JSON as text or bytes. */
  private json(body: unknown): object {
    if (typeof body === 'object' && body !== null && !Buffer.isBuffer(body)) return body;
    throw storeUnavailable('consul', `${this.host} does not answer as Consul does`);
  }

  /** False when Consul doesn't know the service or check that is asked for. */
  private async askKnown(call: (common: object) => Promise<unknown>): Promise<boolean> {
    try {
      await this.ask(call);
      return true;
    } catch (error) {
      const { statusCode, response } = ((error as DiscoveryError).cause ?? {}) as Failure;
      if (statusCode === 404 || (statusCode === 500 && UNKNOWN_ID.test(textOf(response?.body)))) return false;
      throw error;
    }
  }

  /**
   * A request that is answered at once. The package counts its time-out from the start, so it starts when there is a connection for it.
   * Who waits for that is late only when nobody else is answered either.
   */
  private async ask(call: (common: object) => Promise<unknown>): Promise<Answer> {
    const askedAtMs = performance.now();
    const leave = await this.turnstile.enter();
    try {
      const silentMs = performance.now() - Math.max(askedAtMs, this.heardAtMs);
      if (silentMs > this.timeoutMs && !this.closed) throw storeUnavailable('consul', this.late(this.timeoutMs));
      return await this.request(call, this.timeoutMs);
    } finally {
      leave();
    }
  }

  private async request(call: (common: object) => Promise<unknown>, timeoutMs: number): Promise<Answer> {
    if (this.closed) throw storeClosed();
    const context = Object.assign(new EventEmitter(), { includeResponse: true });
    this.open.add(context);
    // The package tells errors from answers by `instanceof`, and gives those of another realm as answers.
    const answer = await call({ ctx: context, timeout: Math.ceil(timeoutMs) }).catch((error: unknown) => error);
    this.open.delete(context);
    if (this.closed) throw storeClosed();
    const failure = types.isNativeError(answer) ? (answer as Failure) : undefined;
    if (failure?.isTimeout !== true) this.heardAtMs = performance.now();
    if (failure !== undefined) throw storeUnavailable('consul', this.reasonOf(failure, timeoutMs), failure);
    return answer as Answer;
  }

  private reasonOf({ statusCode, response, isTimeout, code, message }: Failure, timeoutMs: number): string {
    const { host } = this;
    if (statusCode !== undefined) {
      const said = textOf(response?.body).trim().slice(0, MAX_TEXT_CHARACTERS);
      return `Consul answered ${statusCode}${said === '' ? '' : `: ${said}`}${HINTS[statusCode] ?? ''}`;
    }
    if (isTimeout === true) return this.late(timeoutMs);
    if (code === 'ECONNREFUSED') return `nothing listens at ${host}`;
    if (code === 'ECONNRESET') return `${host} closed the connection without an answer${TOO_MANY}`;
    if (/wrong version number/.test(message)) return `${host} does not speak https: is its address http://${host}?`;
    return /SELF_SIGNED|UNABLE_TO/.test(code ?? '') ? `${message}; check --consul-ca` : message;
  }

  private late(timeoutMs: number): string {
    return `${this.host} did not answer within ${Math.ceil(timeoutMs)} ms`;
  }
}

function textOf(body: unknown): string {
  return typeof body === 'string' || Buffer.isBuffer(body) ? String(body) : (JSON.stringify(body) ?? '');
}

function storeClosed(): DiscoveryError {
  return new DiscoveryError({ code: 'storeClosed', store: 'consul' }, 'node store consul is closed');
}

/** Consul's own name for the only check of a service. */
function checkId(serviceId: string): string {
  return `service:${serviceId}`;
}

function parseIndex(header: string | undefined): bigint {
  return header !== undefined && /^\d+$/.test(header) ? BigInt(header) : 0n;
}

function parseService(entry: unknown): ConsulService {
  const service = (entry as { readonly Service?: Record<string, unknown> }).Service ?? {};
  const text = (value: unknown): string => (typeof value === 'string' ? value : '');
  return {
    id: text(service['ID']),
    name: text(service['Service']),
    address: text(service['Address']),
    port: typeof service['Port'] === 'number' ? service['Port'] : 0,
    tags: Array.isArray(service['Tags']) ? service['Tags'].map(String) : [],
    meta: (service['Meta'] ?? {}) as Record<string, string>,
  };
}
