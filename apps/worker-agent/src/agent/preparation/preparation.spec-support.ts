import { createHash } from 'node:crypto';
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { createServer, type RequestListener, type Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { dirname, join } from 'node:path';
import type { Logger } from '@synod/base';
import { packBundle, type PackedBundle } from '@synod/bundles';
import { temporaryFolder } from '../../shared/platform/process.spec-support.js';

const ignore = (): void => undefined;
export const log: Logger = { debug: ignore, info: ignore, warn: ignore, error: ignore, child: () => log };

export const NEVER = new AbortController().signal;

export function sha256Of(content: string): string {
  return createHash('sha256').update(content).digest('hex');
}

/** Packs a bundle from texts and links, by path. A text that starts with `#!` is executable. */
export function bundleOf(entries: Readonly<Record<string, string | { link: string }>>): Promise<PackedBundle> {
  const folder = temporaryFolder();
  for (const [name, entry] of Object.entries(entries)) {
    const path = join(folder, name);
    mkdirSync(dirname(path), { recursive: true });
    if (typeof entry === 'string') writeFileSync(path, entry, { mode: entry.startsWith('#!') ? 0o755 : 0o644 });
    else symlinkSync(entry.link, path);
  }
  return packBundle(folder, ['.']);
}

const servers: Server[] = [];

/** Starts an HTTP server on loopback. `requests` lists the paths that it has been asked for. */
export async function startServer(listener: RequestListener): Promise<{ url: string; requests: string[] }> {
  const requests: string[] = [];
  const server = createServer((request, response) => {
    requests.push(request.url ?? '');
    listener(request, response);
  });
  servers.push(server);
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, requests };
}

export function stopServers(): void {
  for (const server of servers.splice(0)) server.close().closeAllConnections();
}
