export { assert, InvariantViolation, unreachable } from './assert.js';
export { backoffMs, fraction } from './backoff.js';
export { BACKUP_MAGIC } from './backup-magic.js';
export { TypedError } from './errors.js';
export { EvictionMarks } from './eviction-marks.js';
export { FairPool } from './fair-pool.js';
export { formatBytes } from './format-bytes.js';
export { Heap } from './heap.js';
export { formatAddress, readHostAndPort } from './host-and-port.js';
export type { HostAndPort } from './host-and-port.js';
export {
  AUTHORITY_LIFETIME_MS,
  CERTIFICATE_LIFETIME_MS,
  identityIn,
  identityUri,
  isHostName,
  isIdentityName,
  isServerRole,
  mayActAs,
  MEMBER_ID,
  PROCESS_ROLES,
} from './identity.js';
export type { Identity, ProcessRole } from './identity.js';
export { formatJoinToken, JOIN_PATHS, MAX_JOIN_TOKEN_USES, parseJoinToken } from './join-token.js';
export type { CertificateDelivery, CertificateOrder, JoinToken } from './join-token.js';
export { parseKubernetesQuantity } from './kubernetes-quantity.js';
export { LONGEST_TIMER_MS, withLongDelays } from './long-timers.js';
export type {
  CancelTimer,
  Clock,
  Histogram,
  LogFields,
  Logger,
  MetricLabels,
  Metrics,
  NominalTimes,
  Random,
  Timers,
} from './ports.js';
export { readRetryAfterMs } from './retry-after.js';
export { savedSecret } from './saved-secret.js';
export { sleep } from './sleep.js';
export { SlidingWindow } from './sliding-window.js';
export { splitBySize } from './split-by-size.js';
export { encodingOf } from './text-encoding.js';
export { VERSION } from './version.js';
