import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { devNull, tmpdir } from 'node:os';
import { join } from 'node:path';
import { freePorts } from './free-ports.js';
import { findProgram, ServerProcess } from './server-process.js';
import type { FoundProgram } from './server-process.js';

const HOST = '127.0.0.1';
const ACCESS_KEY = 'test-access-key';
const SECRET_KEY = 'test-secret-key';
const PORT_FLAGS = ['s3', 'filer', 'master', 'volume'].flatMap((part) => [`-${part}.port`, `-${part}.port.grpc`]);
/** The timeout for one check of whether the server is ready. */
const PROBE_TIMEOUT_MS = 2_000;

export function findS3Server(): FoundProgram {
  return findProgram('seaweedfs.mjs');
}

/**
 * The AWS variables for a server at `endpoint`. They also keep the S3 library away from this user's AWS files and from
 * the host's metadata service.
 */
export function s3Environment(endpoint: string): Record<string, string> {
  return {
    AWS_ENDPOINT_URL: endpoint,
    AWS_ENDPOINT_URL_S3: endpoint,
    AWS_REGION: 'us-east-1',
    AWS_ACCESS_KEY_ID: ACCESS_KEY,
    AWS_SECRET_ACCESS_KEY: SECRET_KEY,
    AWS_CA_BUNDLE: '',
    AWS_REQUEST_CHECKSUM_CALCULATION: '',
    AWS_PROFILE: '',
    AWS_CONFIG_FILE: devNull,
    AWS_SHARED_CREDENTIALS_FILE: devNull,
    AWS_EC2_METADATA_DISABLED: 'true',
  };
}

/** A real SeaweedFS on loopback, with one bucket. It keeps its ports and its objects across restarts. */
export class S3Server extends ServerProcess {
  readonly bucket = 'jobs';

  private constructor(
    private readonly program: string,
    private readonly ports: readonly number[],
    private readonly directory: string,
  ) {
    super();
  }

  static async start(): Promise<S3Server> {
    const found = findS3Server();
    if ('missing' in found) throw new Error(found.missing);
    const server = new S3Server(
      found.path,
      await freePorts(PORT_FLAGS.length),
      mkdtempSync(join(tmpdir(), 'synod-s3-')),
    );
    await server.start();
    return server;
  }

  get env(): Record<string, string> {
    return s3Environment(this.urlOf('s3'));
  }

  async dispose(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }

  protected launch(): ChildProcess {
    const { directory } = this;
    const identity = {
      name: 'test',
      credentials: [{ accessKey: ACCESS_KEY, secretKey: SECRET_KEY }],
      actions: ['Admin'],
    };
    writeFileSync(join(directory, 's3.json'), JSON.stringify({ identities: [identity] }));
    const args = [
      '-logtostderr',
      'server',
      `-dir=${directory}`,
      `-ip=${HOST}`,
      `-ip.bind=${HOST}`,
      ...PORT_FLAGS.map((flag, index) => `${flag}=${String(this.ports[index])}`),
      '-master.telemetry=false',
      '-master.peers=none',
      '-master.volumeSizeLimitMB=1024',
      '-volume.max=64',
      '-volume.minFreeSpace=0',
      `-filer.localSocket=${join(directory, 'filer.sock')}`,
      '-s3',
      `-s3.config=${join(directory, 's3.json')}`,
      `-s3.localSocket=${join(directory, 's3.sock')}`,
      '-s3.port.iceberg=0',
    ];
    const env = { HOME: directory, AWS_EC2_METADATA_DISABLED: 'true' };
    return spawn(this.program, args, { cwd: directory, env, stdio: ['ignore', 'pipe', 'pipe'] });
  }

  /** Writes a file through SeaweedFS's own API, which also creates the bucket, and then asks the S3 port. */
  protected async serves(): Promise<boolean> {
    const signal = AbortSignal.timeout(PROBE_TIMEOUT_MS);
    try {
      const url = `${this.urlOf('filer')}/buckets/${this.bucket}/ready`;
      const written = await fetch(url, { method: 'PUT', body: 'ready', signal });
      return written.ok && (await fetch(`${this.urlOf('s3')}/healthz`, { signal })).ok;
    } catch {
      return false;
    }
  }

  private urlOf(part: string): string {
    return `http://${HOST}:${String(this.ports[PORT_FLAGS.indexOf(`-${part}.port`)])}`;
  }
}
