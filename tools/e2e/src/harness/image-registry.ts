import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { IncomingMessage, ServerResponse } from 'node:http';
import type { AddressInfo } from 'node:net';
import { gzipSync } from 'node:zlib';

const MANIFEST_TYPE = 'application/vnd.oci.image.manifest.v1+json';

const digestOf = (content: Buffer): string => `sha256:${createHash('sha256').update(content).digest('hex')}`;

/** A read-only image registry on loopback, from which a test's engine can pull. */
export class ImageRegistry {
  /** While true, requests get no answer. */
  hangs = false;
  /** While set, requests need this `user:password`, as at a private registry. */
  login: string | undefined;
  private readonly contents = new Map<string, Buffer>();
  private readonly server = createServer((request, response) => this.answer(request, response));

  static async start(): Promise<ImageRegistry> {
    const registry = new ImageRegistry();
    await once(registry.server.listen(0, '127.0.0.1'), 'listening');
    return registry;
  }

  /** The host and port with which the names of this registry's images start. */
  get address(): string {
    return `127.0.0.1:${String((this.server.address() as AddressInfo).port)}`;
  }

  /**
   * Publishes the files of the archive `tar` as `name:latest`, and returns the image's digest. `config` holds settings
   * in the OCI form, such as `{ Cmd: ['date'] }`.
   */
  publish(name: string, tar: string, config: object = {}): string {
    const files = readFileSync(tar);
    const image = {
      architecture: process.arch === 'x64' ? 'amd64' : process.arch,
      os: 'linux',
      config: { Env: ['PATH=/bin'], ...config },
      rootfs: { type: 'layers', diff_ids: [digestOf(files)] },
    };
    const blob = (mediaType: string, content: Buffer) => {
      this.contents.set(`/v2/${name}/blobs/${digestOf(content)}`, content);
      return { mediaType, digest: digestOf(content), size: content.length };
    };
    const manifest = Buffer.from(
      JSON.stringify({
        schemaVersion: 2,
        mediaType: MANIFEST_TYPE,
        config: blob('application/vnd.oci.image.config.v1+json', Buffer.from(JSON.stringify(image))),
        layers: [blob('application/vnd.oci.image.layer.v1.tar+gzip', gzipSync(files))],
      }),
    );
    for (const tag of ['latest', digestOf(manifest)]) this.contents.set(`/v2/${name}/manifests/${tag}`, manifest);
    return digestOf(manifest);
  }

  async stop(): Promise<void> {
    this.server.close().closeAllConnections();
    await once(this.server, 'close');
  }

  private answer({ url = '', headers }: IncomingMessage, response: ServerResponse): void {
    if (this.hangs) return;
    if (this.login !== undefined && headers.authorization !== `Basic ${btoa(this.login)}`) {
      const errors = [{ code: 'UNAUTHORIZED', message: 'authentication required' }];
      response.writeHead(401, { 'content-type': 'application/json', 'www-authenticate': 'Basic realm="test"' });
      response.end(JSON.stringify({ errors }));
      return;
    }
    const content = url === '/v2/' ? Buffer.from('{}') : this.contents.get(url);
    if (content === undefined) {
      const errors = [{ code: 'MANIFEST_UNKNOWN', message: 'manifest unknown' }];
      response.writeHead(404, { 'content-type': 'application/json' }).end(JSON.stringify({ errors }));
      return;
    }
    const type = url.includes('/manifests/') ? MANIFEST_TYPE : 'application/octet-stream';
    response.writeHead(200, { 'content-type': type, 'content-length': content.length }).end(content);
  }
}
