import type { NodeRecord } from '@synod/jobs';
import { DEFAULT_TTL_MS, DiscoveryError } from '../node-store.js';
import type { NodeKind } from '../node-store.js';
import type { ConsulService } from './consul-client.js';

/** The longest value that Consul allows in one metadata entry of a service. A service may have 64 such entries. */
const MAX_VALUE_CHARS = 512;
const MAX_LABEL_CHUNKS = 50;

/** The Consul service name for a kind of node, such as `synod-worker`. */
export function serviceName(prefix: string, kind: NodeKind): string {
  return `${prefix}-${kind}`;
}

/**
 * Returns the Consul service id for a node, such as `synod-worker:w1:7`. The last part is the node's restart number. An
 * old and a new process with the same node id thus get separate health checks, and neither keeps the other's
 * registration alive.
 */
export function serviceId(prefix: string, kind: NodeKind, nodeId: string, incarnation: number): string {
  return `${serviceName(prefix, kind)}:${nodeId}:${incarnation}`;
}

/** Extracts the incarnation (restart number) from a service id. Returns undefined if the id belongs to another node. */
export function incarnationOfId(id: string, prefix: string, kind: NodeKind, nodeId: string): number | undefined {
  const start = `${serviceName(prefix, kind)}:${nodeId}:`;
  const rest = id.startsWith(start) ? id.slice(start.length) : '';
  return /^\d{1,16}$/.test(rest) ? Number(rest) : undefined;
}

/**
 * Converts a node to a Consul service. Label names may be invalid as Consul keys, so the labels are stored as one JSON
 * text, split across the metadata keys `labels`, `labels1` and so on. The tags repeat them for human readers.
 */
export function nodeToService(prefix: string, node: NodeRecord): ConsulService {
  const { host, port } = splitAddress(node.address);
  return {
    id: serviceId(prefix, node.kind, node.nodeId, node.incarnation),
    name: serviceName(prefix, node.kind),
    address: host,
    port,
    tags: Object.entries(node.labels).map(([key, value]) => `${key}=${value}`),
    meta: {
      nodeId: node.nodeId,
      incarnation: String(node.incarnation),
      capacity: String(node.capacity),
      version: node.version.slice(0, MAX_VALUE_CHARS),
      ttlMs: String(node.ttlMs),
      ...labelChunks(node),
    },
  };
}

function labelChunks(node: NodeRecord): Record<string, string> {
  // Consul limits the size of a metadata value in bytes. Escape non-ASCII characters, so that the text's length equals
  // its size in bytes.
  const text = JSON.stringify(node.labels).replace(
    /[\u0080-\uffff]/g,
    (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
  const count = Math.ceil(text.length / MAX_VALUE_CHARS);
  if (count > MAX_LABEL_CHUNKS) {
    const most = MAX_VALUE_CHARS * MAX_LABEL_CHUNKS;
    const message = `node ${node.nodeId}: its labels have more than the ${most} characters that Consul can hold; use fewer or shorter ones`;
    throw new DiscoveryError({ code: 'nodeInvalid', field: 'labels' }, message);
  }
  const chunks = Array.from({ length: count }, (_, index) => [
    labelKey(index),
    text.slice(index * MAX_VALUE_CHARS, (index + 1) * MAX_VALUE_CHARS),
  ]);
  return Object.fromEntries(chunks) as Record<string, string>;
}

/** Converts a Consul service to a node. Returns undefined if Synod didn't register the service. */
export function serviceToNode(service: ConsulService, kind: NodeKind): NodeRecord | undefined {
  const { meta } = service;
  const incarnation = Number(meta['incarnation']);
  const capacity = Number(meta['capacity'] ?? 0);
  const nodeId = meta['nodeId'];
  const labels = parseLabels(meta);
  if (nodeId === undefined || nodeId === '' || labels === undefined) return undefined;
  if (!Number.isSafeInteger(incarnation) || incarnation < 0 || !Number.isSafeInteger(capacity)) return undefined;
  const ttlMs = Number(meta['ttlMs']) || DEFAULT_TTL_MS;
  const address = service.port === 0 ? '' : joinAddress(service.address, service.port);
  return { nodeId, kind, address, incarnation, labels, capacity, version: meta['version'] ?? '', ttlMs };
}

function parseLabels(meta: Readonly<Record<string, string>>): Record<string, string> | undefined {
  let text = '';
  for (let index = 0; meta[labelKey(index)] !== undefined; index += 1) text += meta[labelKey(index)];
  try {
    const value: unknown = JSON.parse(text === '' ? '{}' : text);
    if (typeof value !== 'object' || value === null) return undefined;
    return Object.fromEntries(Object.entries(value).map(([key, label]) => [key, String(label)]));
  } catch {
    return undefined;
  }
}

function labelKey(index: number): string {
  return index === 0 ? 'labels' : `labels${index}`;
}

function splitAddress(address: string): { readonly host: string; readonly port: number } {
  const colon = address.lastIndexOf(':');
  if (colon < 0) return { host: '', port: 0 };
  return { host: address.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(address.slice(colon + 1)) };
}

function joinAddress(host: string, port: number): string {
  return host.includes(':') ? `[${host}]:${port}` : `${host}:${port}`;
}
