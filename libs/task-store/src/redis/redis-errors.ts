export const CLUSTER_NOT_READY = "the Cluster isn't ready: CLUSTER INFO must say cluster_state:ok";

/** Error codes which suggest that the server doesn't speak TLS on this port. */
const NOT_TLS = new Set([
  'ERR_TLS_HANDSHAKE_TIMEOUT',
  'ERR_SSL_WRONG_VERSION_NUMBER',
  'ERR_SSL_PACKET_LENGTH_TOO_LONG',
]);
const UNKNOWN_AUTHORITY = new Set([
  'DEPTH_ZERO_SELF_SIGNED_CERT',
  'SELF_SIGNED_CERT_IN_CHAIN',
  'UNABLE_TO_GET_ISSUER_CERT_LOCALLY',
  'UNABLE_TO_VERIFY_LEAF_SIGNATURE',
]);
/** The errors with which ioredis reports only the consequence of an earlier error. */
const CONSEQUENCES =
  /^(Connection is closed|Command timed out|Too many Cluster redirections.*Connection is closed|Failed to refresh slots cache|None of startup nodes|Cluster is disconnect|connect ETIMEDOUT$|timeout$)/;

export function isConsequence(error: Error): boolean {
  return CONSEQUENCES.test(error.message);
}

/** True for an error that Redis has sent as its reply, so the connection itself works. */
export function isReply(error: Error): boolean {
  return error.name === 'ReplyError';
}

export function isAccessDenied(error: Error): boolean {
  return /^(NOAUTH|WRONGPASS|NOPERM)/.test(error.message);
}

export function isNotTls(error: NodeJS.ErrnoException): boolean {
  return NOT_TLS.has(error.code ?? '');
}

/** Turns a Redis error into a message that tells the operator what to do. */
export function reasonOf(error: NodeJS.ErrnoException): string {
  // A name with several addresses fails with one error for each, and with no message of its own.
  if (error instanceof AggregateError) return (error.errors as Error[]).map(reasonOf).join(', ');
  const { message, cause, code = '' } = error;
  const text = message.replace(/^ERR /, '');
  if (text.includes('OOM ')) {
    return "it is full (maxmemory): give it more memory, or keep finished jobs for a shorter time (--history-for, or a queue's retention)";
  }
  if (isAccessDenied(error)) return `it refuses the user of --task-store: ${text}`;
  if (text.startsWith('MOVED')) return 'it belongs to a Redis Cluster: add ?cluster=yes to --task-store';
  if (text.includes('cluster support disabled')) return 'it is no Redis Cluster: remove ?cluster=yes from --task-store';
  if (text.includes('TRYAGAIN')) return "the Cluster is moving Synod's keys to another node";
  if (text.includes('CLUSTERDOWN')) return CLUSTER_NOT_READY;
  if (isNotTls(error)) return "it doesn't answer the TLS handshake: if this port has no TLS, use redis://";
  if (UNKNOWN_AUTHORITY.has(code)) return `its certificate isn't trusted (${text}): name its authority with ?ca=FILE`;
  if (code.endsWith('ALERT_CERTIFICATE_REQUIRED')) return 'it wants a client certificate: add ?cert=FILE&key=FILE';
  if (code === 'ECONNRESET' || code === 'EPIPE') {
    return `it closed the connection (${code}): check its maxclients. If it requires TLS, use rediss://, with ?cert=FILE&key=FILE if needed`;
  }
  return cause instanceof Error ? `${text} (${cause.message})` : text;
}
