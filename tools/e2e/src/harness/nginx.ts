import { spawn } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import type { IncomingMessage } from 'node:http';
import { request } from 'node:https';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@synod/certificates';
import { findProgram, ServerProcess } from '@synod/conformance';
import type { FoundProgram } from '@synod/conformance';
import { ROOT } from './processes.js';
import { fileOf, snippetsOf } from './snippets.js';

/** The name under which tests reach the proxy. It is never resolved: connections go to loopback. */
export const PUBLIC_HOST = 'ops.test';
/** The proxy has a loopback address of its own, so that a cluster that is set up later can't take its port. */
export const PROXY_ADDRESS = '127.0.0.2';
/** The user and password that the proxy accepts. */
export const PROXY_LOGIN = 'ann:open-sesame';

const DAY_MS = 86_400_000;
const TEMPORARY_PATHS = ['client_body', 'proxy', 'fastcgi', 'uwsgi', 'scgi'];

export interface NginxOptions {
  readonly port: number;
  /** The coordinators' HTTP addresses, as `host:port`, each with any parameters of nginx's `server`. */
  readonly upstreams: readonly string[];
  /** Texts of the manual's example, each with its replacement. */
  readonly changes: Readonly<Record<string, string>>;
}

export function findNginx(): FoundProgram {
  return findProgram('nginx.mjs');
}

/** A real nginx that runs the example of the manual, with addresses and files of its own. */
export class Nginx extends ServerProcess {
  private readonly directory = mkdtempSync(join(tmpdir(), 'synod-nginx-'));

  private constructor(
    private readonly program: string,
    private readonly port: number,
    private readonly ca: string,
  ) {
    super();
  }

  static async start(program: string, options: NginxOptions): Promise<Nginx> {
    const authority = await createAuthority(DAY_MS);
    const identity = { role: 'registry', name: 'proxy', hosts: [PUBLIC_HOST], validForMs: DAY_MS } as const;
    const { cert, key } = await issueCertificate(authority, identity);
    const nginx = new Nginx(program, options.port, authority.cert);
    const files = {
      'fullchain.pem': cert,
      'privkey.pem': key,
      htpasswd: `${PROXY_LOGIN.replace(':', ':{PLAIN}')}\n`,
      'nginx.conf': configuration(options),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(join(nginx.directory, name), text);
    await nginx.start();
    return nginx;
  }

  protected launch(): ChildProcess {
    return spawn(this.program, ['-p', this.directory, '-c', 'nginx.conf', '-e', 'stderr'], { stdio: 'pipe' });
  }

  /** nginx writes its pid file after it has begun to listen. */
  protected async serves(): Promise<boolean> {
    return existsSync(join(this.directory, 'nginx.pid'));
  }

  /** Sends a request with exactly this path, and resolves when the response begins. */
  request(method: string, path: string, headers: Record<string, string>, body = ''): Promise<IncomingMessage> {
    const target = { host: PROXY_ADDRESS, port: this.port, servername: PUBLIC_HOST, ca: this.ca, agent: false };
    return new Promise((resolve, reject) => {
      request({ ...target, method, path, headers: { host: `${PUBLIC_HOST}:${this.port}`, ...headers } }, resolve)
        .on('error', reject)
        .end(body);
    });
  }

  async dispose(): Promise<void> {
    await this.kill();
    rmSync(this.directory, { recursive: true, force: true });
  }
}

/** Returns the example with this file name from the manual's page on proxies. */
export function nginxExample(file: string): string {
  const page = readFileSync(join(ROOT, 'docs/operating/proxy.md'), 'utf8');
  const example = snippetsOf(page).find((snippet) => fileOf(snippet) === file);
  if (example === undefined) throw new Error(`the manual no longer has the example ${file}`);
  return example.text;
}

function configuration({ port, upstreams, changes }: NginxOptions): string {
  let example = nginxExample('synod.conf');
  const replacements = {
    'server 127.0.0.1:7501;': upstreams.map((address) => `server ${address};`).join(' '),
    'listen 443': `listen ${PROXY_ADDRESS}:${port}`,
    'ops.example.org': PUBLIC_HOST,
    '/etc/nginx/tls/': '',
    '/etc/nginx/': '',
    ...changes,
  };
  for (const [text, replacement] of Object.entries(replacements)) {
    if (!example.includes(text)) throw new Error(`the example no longer contains ${text}`);
    example = example.replaceAll(text, replacement);
  }
  return `daemon off;
master_process off;
pid nginx.pid;
error_log stderr;
events {}
http {
access_log off;
${TEMPORARY_PATHS.map((kind) => `${kind}_temp_path ${kind};`).join('\n')}
${example}
}
`;
}
