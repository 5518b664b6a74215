import { setTimeout as pause } from 'node:timers/promises';
import { formatAddress } from '@synod/base';
import type { HostAndPort } from '@synod/base';
import { Redis } from 'ioredis';
import type { RedisAddress, RedisCredentials } from './redis-address.js';
import { CONNECT_TIMEOUT_MS, connectorOptions } from './redis-connector.js';
import { isAccessDenied, isConsequence, isNotTls, reasonOf } from './redis-errors.js';
import type { TlsForHost } from './redis-tls.js';

/** The most Sentinels that are remembered besides those in the URL. */
const MAX_DISCOVERED = 16;
/** How often the Sentinels are asked for the master's address while a connection is open. */
const WATCH_INTERVAL_MS = 5_000;

/** Asks a group of Sentinels for the address of their master. */
export class Sentinels {
  /** The Sentinels in the order in which they are asked. The one that answered last comes first. */
  private nodes: readonly HostAndPort[];

  constructor(
    private readonly masterName: string,
    private readonly address: RedisAddress,
    private readonly tls: TlsForHost | undefined,
  ) {
    this.nodes = address.nodes;
  }

  /**
   * Rejects with each Sentinel's reason if none of them names the master. `onError` receives the failures so far, since
   * asking all Sentinels may take longer than a command waits.
   */
  async findMaster(onError: (error: Error) => void): Promise<HostAndPort> {
    const reasons: string[] = [];
    for (const node of this.nodes) {
      try {
        return await this.negotiate(node);
      } catch (error) {
        reasons.push(`Sentinel ${formatAddress(node)}: ${sentinelReason(error as Error)}`);
        onError(new Error(reasons.join('; ')));
      }
    }
    throw new Error(reasons.join('; '));
  }

  /**
   * Resolves when the Sentinels name another master, and rejects when `signal` aborts. A master that is cut off from its
   * Sentinels may still answer this process, but loses those writes when it rejoins its group.
   */
  async untilReplaced(master: HostAndPort, signal: AbortSignal): Promise<void> {
    for (let current = master; formatAddress(current) === formatAddress(master);) {
      await pause(WATCH_INTERVAL_MS, undefined, { signal, ref: false });
      current = await this.findMaster(() => undefined).catch(() => master);
    }
  }

  /**
   * Asks a Sentinel with the settings that the URL gives for Sentinels. Where the URL is silent, a Sentinel may be
   * secured like the data nodes or not at all, so both are tried. A password is never sent without TLS by guessing.
   */
  private async negotiate(node: HostAndPort): Promise<HostAndPort> {
    const { sentinelCredentials, sentinelTls, username, password } = this.address;
    const tls = sentinelTls === false ? undefined : this.tls;
    try {
      return await this.ask(node, tls, sentinelCredentials);
    } catch (error) {
      if (sentinelCredentials !== undefined) throw error;
      if (isAccessDenied(error as Error) && password !== undefined) return this.ask(node, tls, { username, password });
      if (!isNotTls(error as Error) || sentinelTls === true) throw error;
      return this.ask(node, undefined, undefined).catch((plainError: unknown) => {
        throw isAccessDenied(plainError as Error) ? error : plainError;
      });
    }
  }

  private async ask(
    node: HostAndPort,
    tls: TlsForHost | undefined,
    credentials: RedisCredentials | undefined,
  ): Promise<HostAndPort> {
    let firstError: Error | undefined;
    const onError = (error: Error): void => {
      if (!isConsequence(error)) firstError ??= error;
    };
    const client = new Redis({
      ...node,
      ...credentials,
      ...connectorOptions({ tls, onError }),
      // The command also waits for the connection, whose own time-out has the better explanation.
      commandTimeout: CONNECT_TIMEOUT_MS + 200,
      retryStrategy: null,
      enableReadyCheck: false,
      protocol: 2,
    });
    client.on('error', onError);
    try {
      const master = (await client.call('SENTINEL', 'get-master-addr-by-name', this.masterName)) as string[] | null;
      const [host, port] = master ?? [];
      if (host === undefined) throw new Error(`it monitors no master named ${this.masterName}: check ?sentinel=`);
      // The list of other Sentinels is optional, because an ACL may forbid it.
      const others = (await client.call('SENTINEL', 'sentinels', this.masterName).catch(() => [])) as string[][];
      this.nodes = distinct([node, ...this.address.nodes, ...others.slice(0, MAX_DISCOVERED).map(addressIn)]);
      return { host, port: Number(port) };
    } catch (error) {
      throw isConsequence(error as Error) ? (firstError ?? error) : error;
    } finally {
      if (client.status !== 'end') client.disconnect();
    }
  }
}

/** Reads the address from a Sentinel's description, in which field names and values alternate. */
function addressIn(fields: readonly string[]): HostAndPort {
  const valueOf = (name: string): string => fields[fields.indexOf(name) + 1] ?? '';
  return { host: valueOf('ip'), port: Number(valueOf('port')) };
}

function distinct(nodes: readonly HostAndPort[]): HostAndPort[] {
  return [...new Map(nodes.map((node) => [formatAddress(node), node])).values()];
}

function sentinelReason(error: Error): string {
  if (isAccessDenied(error)) {
    return `it refuses the user (${error.message}): check sentinel-user and sentinel-password in --task-store`;
  }
  if (isNotTls(error)) return "it doesn't answer the TLS handshake: if the Sentinels have no TLS, add &sentinel-tls=no";
  if (error.message.startsWith('ERR unknown command')) return 'it is no Sentinel: check the port';
  return error.message === 'Command timed out' ? "it doesn't answer" : reasonOf(error);
}
