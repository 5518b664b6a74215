import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';

/** The diagnosis of why the CLI got no answer from a coordinator's address. */
export type Finding =
  /** Nothing listens on the port. */
  | 'refused'
  /** The host name doesn't resolve. */
  | 'noHost'
  /** The host is unreachable. */
  | 'away'
  /** The server accepts connections but sends nothing. */
  | 'silent'
  /** The server accepts connections and then closes them. */
  | 'closes'
  | 'webServer'
  | 'wantsTls'
  | 'withoutTls'
  | 'untrusted'
  | 'wrongName'
  /** The server's certificate has expired. */
  | 'expired'
  /** The server rejects the CLI's certificate as expired. */
  | 'callsOursExpired'
  | 'wantsCertificate'
  /**
   * The server speaks HTTP/2, as a coordinator does, so the connection itself works. The CLI's request probably failed
   * because the server was still starting, or was aborting requests.
   */
  | 'answers';

/** The paths given by `--tls-cert`, `--tls-key` and `--tls-ca`. */
export interface ProbeSecurity {
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsCaFile?: string;
}

const PROBE_TIMEOUT_MS = 1_000;
/**
 * How long to wait for a rejection after the handshake. In TLS 1.3, a missing client certificate is rejected only after
 * the client considers the handshake complete.
 */
const REFUSAL_TIMEOUT_MS = 300;
const STEP_MS = 50;
/** The HTTP/2 connection preface, followed by an empty SETTINGS frame. */
const PREFACE = Buffer.concat([
  Buffer.from('PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n'),
  Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]),
]);
const SETTINGS_FRAME = 4;
const TLS_ALERT = 21;

const BY_CODE: Readonly<Record<string, Finding>> = {
  ECONNREFUSED: 'refused',
  ENOTFOUND: 'noHost',
  EAI_AGAIN: 'noHost',
  EHOSTUNREACH: 'away',
  ENETUNREACH: 'away',
  ETIMEDOUT: 'away',
};

/**
 * Finds out why no coordinator answers at an address, by opening one or two test connections. Finishes within a few
 * seconds and never throws.
 */
export async function probe(address: string, security: ProbeSecurity): Promise<Finding> {
  const colon = address.lastIndexOf(':');
  const place = { host: address.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(address.slice(colon + 1)) };
  const { tlsCertFile = '', tlsKeyFile = '', tlsCaFile = '' } = security;
  const usesTls = tlsCertFile + tlsKeyFile + tlsCaFile !== '';
  if (usesTls) return probeTls(place, security);
  const finding = await probePlain(place);
  if (finding !== 'closes' && finding !== 'silent') return finding;
  // A TLS server may ignore or drop a plaintext request, so try a TLS handshake too.
  const handshake = await probeTls(place, {});
  return ['refused', 'away', 'closes', 'silent', 'withoutTls'].includes(handshake) ? finding : 'wantsTls';
}

interface Place {
  readonly host: string;
  readonly port: number;
}

function probePlain(place: Place): Promise<Finding> {
  const socket = connect(place);
  return settled(socket, (found) => {
    let connected = false;
    socket.on('connect', () => {
      connected = true;
      socket.write(PREFACE);
    });
    socket.on('data', (data) => {
      if (data.subarray(0, 5).toString('latin1') === 'HTTP/') found('webServer');
      else if (data[0] === TLS_ALERT) found('wantsTls');
      else found(data[3] === SETTINGS_FRAME ? 'answers' : 'closes');
    });
    socket.on('error', (error: NodeJS.ErrnoException) => found(BY_CODE[error.code ?? ''] ?? 'closes'));
    socket.on('close', () => found('closes'));
    return () => (connected ? 'silent' : 'away');
  });
}

function probeTls(place: Place, security: ProbeSecurity): Promise<Finding> {
  const socket = connectTls({ ...place, ...files(security), ALPNProtocols: ['h2'], rejectUnauthorized: false });
  return settled(socket, (found) => {
    let connected = false;
    socket.on('connect', () => (connected = true));
    socket.on('secureConnect', () => {
      const refusal = socket.authorizationError as Error | string | null | undefined;
      if (socket.authorized || refusal === null || refusal === undefined)
        return afterWaiting(socket, REFUSAL_TIMEOUT_MS, () => found('answers'));
      const code = typeof refusal === 'string' ? refusal : (refusal as NodeJS.ErrnoException).code;
      if (code === 'CERT_HAS_EXPIRED') found('expired');
      else found(code === 'ERR_TLS_CERT_ALTNAME_INVALID' ? 'wrongName' : 'untrusted');
    });
    // Keep reading, or an alert that the server sends after the handshake would go unnoticed.
    socket.resume();
    socket.on('error', (error: NodeJS.ErrnoException) => found(findingOfTls(error)));
    socket.on('close', () => found('closes'));
    return () => (connected ? 'silent' : 'away');
  });
}

function findingOfTls({ code = '', message }: NodeJS.ErrnoException): Finding {
  const known = BY_CODE[code];
  if (known !== undefined) return known;
  if (/CERTIFICATE_EXPIRED/i.test(`${code} ${message}`)) return 'callsOursExpired';
  if (/CERTIFICATE_REQUIRED|BAD_CERTIFICATE|UNKNOWN_CA|HANDSHAKE_FAILURE/i.test(`${code} ${message}`))
    return 'wantsCertificate';
  if (/NO_APPLICATION_PROTOCOL/i.test(`${code} ${message}`)) return 'webServer';
  if (/WRONG_VERSION_NUMBER|PACKET_LENGTH_TOO_LONG|HTTP_REQUEST|RECORD|PROTO/i.test(code)) return 'withoutTls';
  return 'closes';
}

function files({ tlsCertFile, tlsKeyFile, tlsCaFile }: ProbeSecurity): ConnectionOptions {
  const read = (file: string | undefined) => (file === undefined || file === '' ? undefined : readFileSync(file));
  const [cert, key, ca] = [tlsCertFile, tlsKeyFile, tlsCaFile].map(read);
  return { ...(cert && { cert }), ...(key && { key }), ...(ca && { ca }) };
}

/**
 * Waits for a diagnosis of a connection, and then destroys the socket. `watch` observes the socket, and calls `found`
 * once it has a diagnosis. If that takes too long, the diagnosis comes from the function that `watch` returned.
 */
function settled(socket: Socket, watch: (found: (finding: Finding) => void) => () => Finding): Promise<Finding> {
  return new Promise((resolve) => {
    const found = (finding: Finding): void => {
      socket.destroy();
      resolve(finding);
    };
    const whenOver = watch(found);
    afterWaiting(socket, PROBE_TIMEOUT_MS, () => found(whenOver()));
  });
}

/**
 * Calls `over` after `timeoutMs`. The time is counted in short timer steps rather than read from a clock. A freeze of
 * this process then counts as only one step, and isn't mistaken for a server that doesn't respond.
 */
function afterWaiting(socket: Socket, timeoutMs: number, over: () => void): void {
  if (socket.destroyed) return;
  if (timeoutMs <= 0) return over();
  setTimeout(() => afterWaiting(socket, timeoutMs - STEP_MS, over), STEP_MS).unref();
}
