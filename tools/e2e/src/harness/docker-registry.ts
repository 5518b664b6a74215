import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { createHash } from 'node:crypto';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { ServerProcess } from '@synod/conformance';
import { killOnExit } from './leftovers.js';
import { freePorts } from './ports.js';
import { createWorkDirectory } from './work-directory.js';

/** The `user:password` of a private registry. */
export const REGISTRY_LOGIN = 'ann:open-sesame';
/** The same login, hashed with bcrypt. */
const HTPASSWD = 'ann:$2b$04$reqousPcw5qeTcJhVO.tbOHibICebeY6RCfi8pqNy0je9WSaNDyHa';
const MANIFEST_TYPE = 'application/vnd.oci.image.manifest.v1+json';
const INDEX_TYPE = 'application/vnd.oci.image.index.v1+json';
const CONFIG_TYPE = 'application/vnd.oci.image.config.v1+json';

/** A real image registry on loopback, without TLS. Its images have a configuration, but no files. */
export class DockerRegistry extends ServerProcess {
  private readonly directory = createWorkDirectory('synod-docker-registry-');

  private constructor(
    private readonly program: string,
    /** The host and port with which the names of this registry's images start. */
    readonly address: string,
    private readonly access: 'public' | 'private',
  ) {
    super();
  }

  static async start(program: string, access: 'public' | 'private'): Promise<DockerRegistry> {
    const [port = 0] = await freePorts(1);
    const registry = new DockerRegistry(program, `127.0.0.1:${port}`, access);
    await registry.start();
    return registry;
  }

  /**
   * Pushes `name:latest`, and returns its digest. `configs` maps each platform, such as `linux/amd64`, to settings such
   * as `{ Cmd: ['date'] }`. An image with several platforms gets an index.
   */
  async push(name: string, configs: Readonly<Record<string, object>>): Promise<string> {
    const manifests = [];
    let latest: { readonly mediaType: string } | undefined;
    for (const [platformName, config] of Object.entries(configs)) {
      const [os, architecture] = platformName.split('/');
      const image = { os, architecture, config, rootfs: { type: 'layers', diff_ids: [] } };
      const blob = descriptorOf(CONFIG_TYPE, image);
      const upload = await this.request('POST', `/v2/${name}/blobs/uploads/`);
      await this.request('PUT', `${upload.headers.get('location') ?? ''}&digest=${blob.digest}`, image);
      const manifest = { schemaVersion: 2, mediaType: MANIFEST_TYPE, config: blob, layers: [] };
      const descriptor = descriptorOf(MANIFEST_TYPE, manifest);
      await this.request('PUT', `/v2/${name}/manifests/${descriptor.digest}`, manifest, MANIFEST_TYPE);
      manifests.push({ ...descriptor, platform: { os, architecture } });
      latest = manifest;
    }
    const index = { schemaVersion: 2, mediaType: INDEX_TYPE, manifests };
    const tagged = manifests.length === 1 && latest !== undefined ? latest : index;
    await this.request('PUT', `/v2/${name}/manifests/latest`, tagged, tagged.mediaType);
    return descriptorOf(tagged.mediaType, tagged).digest;
  }

  protected launch(): ChildProcess {
    const path = join(this.directory, 'htpasswd');
    const settings = {
      version: '0.1',
      storage: { inmemory: {} },
      http: { addr: this.address },
      auth: this.access === 'private' ? { htpasswd: { realm: 'test', path } } : undefined,
    };
    writeFileSync(path, HTPASSWD);
    writeFileSync(join(this.directory, 'config.yml'), JSON.stringify(settings));
    const child = spawn(this.program, ['serve', 'config.yml'], { cwd: this.directory, stdio: 'pipe' });
    killOnExit(child);
    return child;
  }

  protected serves(): Promise<boolean> {
    return this.request('GET', '/v2/').then(
      () => true,
      () => false,
    );
  }

  private async request(method: string, path: string, body?: object, type = 'application/octet-stream') {
    const response = await fetch(new URL(path, `http://${this.address}`), {
      method,
      headers: { authorization: `Basic ${btoa(REGISTRY_LOGIN)}`, 'content-type': type },
      body: body === undefined ? null : JSON.stringify(body),
    });
    const text = await response.text();
    if (!response.ok) throw new Error(`${method} ${path} failed with ${response.status}: ${text}`);
    return response;
  }
}

function descriptorOf(mediaType: string, content: object) {
  const text = JSON.stringify(content);
  const digest = `sha256:${createHash('sha256').update(text).digest('hex')}`;
  return { mediaType, digest, size: Buffer.byteLength(text) };
}
