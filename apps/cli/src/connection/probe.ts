import { readFileSync } from 'node:fs';
import { connect, type Socket } from 'node:net';
import { connect as connectTls, type ConnectionOptions } from 'node:tls';

/** What is found at an address where no coordinator answered. */
export type Finding =
  /** Nobody listens. */
  | 'refused'
  /** The name is unknown. */
  | 'noHost'
  /** The host does not answer. */
  | 'away'
  /** Takes connections and says nothing. */
  | 'silent'
  /** Takes connections and ends them. */
  | 'closes'
  | 'webServer'
  | 'wantsTls'
  | 'withoutTls'
  | 'untrusted'
  | 'wrongName'
  /** Its certificate has, or ours has by its clock. */
  | 'expired'
  | 'callsOursExpired'
  | 'wantsCertificate'
  /** Speaks HTTP/2, as coordinators do, so it has come up meanwhile or breaks calls off. */
  | 'answers';

/** TLS files, as the flags name them. */
export interface ProbeSecurity {
  readonly tlsCertFile?: string;
  readonly tlsKeyFile?: string;
  readonly tlsCaFile?: string;
}

const PROBE_TIMEOUT_MS = 1_000;
/** TLS 1.3 refuses a caller's missing certificate only after the handshake has ended for the caller. */
const REFUSAL_TIMEOUT_MS = 300;
const STEP_MS = 50;
/** How HTTP/2 begins, with an empty SETTINGS frame. */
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

/** Looks at what is there, within some seconds, by opening a connection or two of its own. Never throws. */
export async function probe(address: string, security: ProbeSecurity): Promise<Finding> {
  const colon = address.lastIndexOf(':');
  const place = { host: address.slice(0, colon).replace(/^\[|\]$/g, ''), port: Number(address.slice(colon + 1)) };
  const { tlsCertFile = '', tlsKeyFile = '', tlsCaFile = '' } = security;
  const usesTls = tlsCertFile + tlsKeyFile + tlsCaFile !== '';
  if (usesTls) return probeTls(place, security);
  const finding = await probePlain(place);
  if (finding !== 'closes' && finding !== 'silent') return finding;
  // A server that waits for TLS says nothing to what it doesn't understand.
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
    // What a server sends after the handshake, a refusal included, is seen only by somebody who reads.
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

/** The first finding that `watch` reports, or what it returns when time is over. The socket is gone afterwards. */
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

/** Counts in steps, and a late one for no more than the others: time in which this process couldn't read is no silence of the server. */
function afterWaiting(socket: Socket, timeoutMs: number, over: () => void): void {
  if (socket.destroyed) return;
  if (timeoutMs <= 0) return over();
  setTimeout(() => afterWaiting(socket, timeoutMs - STEP_MS, over), STEP_MS).unref();
}
