import { SynodClientError } from '@synod/client';
import { findLocalCluster } from '@synod/rpc';
import { probe, type Finding, type ProbeSecurity } from './probe.js';

type Cause = Finding | 'localClusterDown';

/**
 * For each possible result of probing a coordinator address: a description and advice for the user. The most
 * informative results come first. If several addresses give different results, only the advice for the result listed
 * first is printed.
 */
const FINDINGS: Readonly<Record<Cause, { readonly what: (where: string) => string; readonly advice: string }>> = {
  localClusterDown: {
    what: (where) => `the local cluster is not serving at ${where}`,
    advice: 'wait until npm start or synod dev prints "ready", or restart it',
  },
  webServer: {
    what: (where) => `a web server answers at ${where}, not the gRPC port of a coordinator`,
    advice: 'give that port with --address or SYNOD_ADDRESS (7401, 7402 and 7403 unless changed)',
  },
  wantsTls: {
    what: (where) => `${where} wants TLS`,
    advice: 'give --tls-ca FILE with its authority (and --tls-cert, --tls-key if it checks its callers)',
  },
  withoutTls: {
    what: (where) => `${where} does not speak TLS`,
    advice: 'leave the --tls flags and SYNOD_TLS variables out, or give the right --address',
  },
  untrusted: {
    what: (where) => `the certificate of ${where} is not of an authority that is trusted here`,
    advice: 'give --tls-ca FILE with the authority that signed it',
  },
  expired: {
    what: (where) => `the certificate of ${where} has expired`,
    advice: 'put a new one in its place there (synod tls issue): it is used within seconds',
  },
  callsOursExpired: {
    what: (where) => `${where} says that the certificate of --tls-cert has expired`,
    advice: 'get a new one (synod tls issue), or set the clock that is wrong',
  },
  wrongName: {
    what: (where) => `the certificate of ${where} is for other names`,
    advice: 'give --address with a name that is in it',
  },
  wantsCertificate: {
    what: (where) => `${where} refuses callers without a certificate of its authority`,
    advice: 'give --tls-cert FILE and --tls-key FILE, or for single sign-on the port of --token-listen (usually 7701)',
  },
  noHost: {
    what: (where) => `there is no host of the name of ${where}`,
    advice: 'give the right --address or SYNOD_ADDRESS',
  },
  away: {
    what: (where) => `the host of ${where} does not answer`,
    advice: 'is it up, and does a firewall let you through? Else give the right --address or SYNOD_ADDRESS',
  },
  silent: {
    what: (where) => `${where} takes connections and says nothing`,
    advice: 'is that a coordinator, and is its process stopped? Else give the right --address or SYNOD_ADDRESS',
  },
  closes: {
    what: (where) => `${where} closes connections`,
    advice:
      'is that a coordinator, and does its log say that it is out of file descriptors? Else give the right --address or SYNOD_ADDRESS',
  },
  answers: {
    what: (where) => `calls to ${where} break off`,
    advice: 'is that a coordinator, and no proxy without HTTP/2? Else give the right --address or SYNOD_ADDRESS',
  },
  refused: {
    what: (where) => `nothing listens at ${where}`,
    advice: 'start a cluster (npm start, or synod dev), or give the right --address or SYNOD_ADDRESS',
  },
};

/** Whether the error is a connection failure, in which case probing the addresses gives a better message. */
export function isUnreachable(error: unknown): error is SynodClientError {
  const { code, facts } = error as Partial<SynodClientError>;
  return code === 'unavailable' && facts?.reason === 'UNREACHABLE' && facts.addresses.length > 0;
}

/**
 * Probes addresses at which no coordinator answered. Returns one line that says what was found there and how to fix it.
 */
export async function unreachableLine(error: SynodClientError, security: ProbeSecurity): Promise<string> {
  const { addresses } = error.facts;
  const found = await Promise.all(addresses.map((address) => causeAt(address, security)));
  // The address is right, and the library's message says what was too slow.
  if (found.includes('answers') && hasTimedOut(error)) return error.message;
  const order = Object.keys(FINDINGS) as Cause[];
  const present = order.filter((finding) => found.includes(finding));
  const parts = present.map((finding) =>
    FINDINGS[finding].what(addresses.filter((_, index) => found[index] === finding).join(', ')),
  );
  const [first = 'refused'] = present;
  return `no coordinator reachable: ${parts.join('; ')}; ${FINDINGS[first].advice}`;
}

async function causeAt(address: string, security: ProbeSecurity): Promise<Cause> {
  const local = findLocalCluster(address);
  const isDown = local !== undefined && (!local.isServing || local.cluster.token === undefined);
  return isDown ? 'localClusterDown' : probe(address, security);
}

function hasTimedOut({ cause }: SynodClientError): boolean {
  return cause instanceof SynodClientError && cause.code === 'deadlineExceeded';
}
