import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createAuthority, issueCertificate } from '@synod/certificates';
import type { Certificate, CertificateRequest } from '@synod/certificates';

const DAY_MS = 86_400_000;

export interface TlsFiles {
  readonly tlsCertFile: string;
  readonly tlsKeyFile: string;
  readonly tlsCaFile: string;
}

/** A test certificate authority. It issues certificates for 127.0.0.1 and writes them to a temporary folder. */
export class Authority {
  private readonly folder = mkdtempSync(join(tmpdir(), 'synod-authority-'));

  private constructor(
    private readonly own: Certificate,
    private readonly hosts: readonly string[],
  ) {
    writeFileSync(this.filesOf('').tlsCaFile, own.cert);
  }

  /** `hostNames` are added to every certificate. */
  static async create(hostNames: readonly string[] = []): Promise<Authority> {
    return new Authority(await createAuthority(DAY_MS), ['127.0.0.1', ...hostNames]);
  }

  async issue(role: CertificateRequest['role'], name: string, validForMs = DAY_MS): Promise<TlsFiles> {
    const { cert, key } = await issueCertificate(this.own, { role, name, hosts: this.hosts, validForMs });
    const files = this.filesOf(name);
    writeFileSync(files.tlsCertFile, cert);
    writeFileSync(files.tlsKeyFile, key, { mode: 0o600 });
    return files;
  }

  filesOf(name: string): TlsFiles {
    const at = (file: string): string => join(this.folder, file);
    return { tlsCertFile: at(`${name}.pem`), tlsKeyFile: at(`${name}.key`), tlsCaFile: at('ca.pem') };
  }

  flagsOf(name: string): string[] {
    const { tlsCertFile, tlsKeyFile, tlsCaFile } = this.filesOf(name);
    return ['--tls-cert', tlsCertFile, '--tls-key', tlsKeyFile, '--tls-ca', tlsCaFile];
  }

  remove(): void {
    rmSync(this.folder, { recursive: true, force: true });
  }
}
