import { createHash, generateKeyPairSync, X509Certificate } from 'node:crypto';
import type { IncomingMessage } from 'node:http';
import { request, type RequestOptions } from 'node:https';
import { checkServerIdentity, type PeerCertificate } from 'node:tls';
import { identityIn, JOIN_PATHS, type CertificateDelivery, type CertificateOrder, type JoinToken } from '@synod/base';
import { CliError, EXIT } from '../errors/failure.js';
import { readAll } from '../io/io.js';

const DEADLINE_MS = 30_000;
const MAX_ANSWER_BYTES = 1_048_576;

/**
 * Generates a key and asks the coordinator named in the join token to sign a certificate for it. The token's secret is
 * sent only to a coordinator whose certificate comes from the token's CA.
 */
export async function orderCertificate(
  joinToken: JoinToken,
  { name, hosts }: Pick<CertificateOrder, 'name' | 'hosts'>,
): Promise<CertificateDelivery & { readonly key: string }> {
  const ca = await authorityOf(joinToken);
  const { publicKey, privateKey } = generateKeyPairSync('ec', {
    namedCurve: 'P-256',
    publicKeyEncoding: { type: 'spki', format: 'pem' },
    privateKeyEncoding: { type: 'pkcs8', format: 'pem' },
  });
  const order: CertificateOrder = { secret: joinToken.secret, name, hosts, publicKey };
  // Allow a partial chain, because the cluster's CA may be an intermediate CA.
  const trust = { ca, allowPartialTrustChain: true, rejectUnauthorized: true, checkServerIdentity: checkCoordinator };
  const options = { ...trust, method: 'POST', path: JOIN_PATHS.certificate };
  const { status, body } = await ask(joinToken.address, options, JSON.stringify(order));
  if (status !== 200) throw new CliError('joinRefused', (JSON.parse(body) as { detail: string }).detail);
  return { ...(JSON.parse(body) as CertificateDelivery), key: privateKey };
}

/**
 * Downloads the cluster's CA certificate over an unverified connection, sending no secret. The certificate is accepted
 * only if it matches the fingerprint in the join token.
 */
async function authorityOf({ address, fingerprint }: JoinToken): Promise<string> {
  const { body } = await ask(address, { path: JOIN_PATHS.authority, rejectUnauthorized: false });
  const shown = certificateIn(body);
  if (shown !== undefined && createHash('sha256').update(shown.raw).digest('hex') === fingerprint)
    return shown.toString();
  throw new CliError(
    'joinRefused',
    `${address} has a different CA than the join token names, so the token was not sent: it is another host, or the CA has been replaced`,
  );
}

function certificateIn(body: string): X509Certificate | undefined {
  try {
    return new X509Certificate((JSON.parse(body) as { cert: string }).cert);
  } catch {
    return undefined;
  }
}

function checkCoordinator(host: string, cert: PeerCertificate): Error | undefined {
  if (identityIn(cert.subjectaltname)?.role !== 'coordinator') return new Error('it is no coordinator');
  return checkServerIdentity(host, cert);
}

/** Sends one HTTPS request on a new connection. @throws CliError `notReady` if there is no response */
export async function ask(
  address: string,
  options: RequestOptions,
  body?: string,
): Promise<{ readonly status: number | undefined; readonly body: string }> {
  const signal = AbortSignal.timeout(DEADLINE_MS);
  try {
    const response = await new Promise<IncomingMessage>((resolve, reject) => {
      request(`https://${address}`, { ...options, agent: false, signal }, resolve)
        .on('error', reject)
        .end(body);
    });
    return { status: response.statusCode, body: (await readAll(response, MAX_ANSWER_BYTES)).toString() };
  } catch (error) {
    const { message, code } = error as NodeJS.ErrnoException;
    const why = signal.aborted ? `nothing within ${DEADLINE_MS / 1_000} s` : message || String(code);
    const advice = 'does its coordinator run, and does a firewall let this port through?';
    throw new CliError('notReady', `no answer from ${address} (${why}): ${advice}`, EXIT.unavailable);
  }
}
