export { isLoopback, isWildcardHost, parseAddress, unmappedHost } from './address.js';
export { bindHostFor } from './bind-host.js';
export { checkOwnIdentity, checkCallerName, onlyFor } from './admission.js';
export type { CallGuard } from './admission.js';
export { CallContext } from './call-context.js';
export { peerIdentity } from './caller.js';
export { followCertificate, ownCertificate } from './follow-certificate.js';
export { ClientPool } from './client-pool.js';
export { callUnary, connect } from './client.js';
export type { ConnectOptions } from './client.js';
export { openStrictStream } from './encoded-stream.js';
export type { EncodedStream } from './encoded-stream.js';
export { AddressRotation, withFailover } from './failover.js';
export type { FailoverTime } from './failover.js';
export { bidi, clientStream, encodedBidi, encodedUnary, serverStream, unary, unimplemented } from './handlers.js';
export type { AnyHandler, Handlers, ServiceConstructor, UnaryHandler } from './handlers.js';
export {
  ALL_FIELDS,
  clientTooOld,
  droppedFields,
  fieldsUnknownTo,
  KNOWN_FIELDS_HEADER,
  knownFieldsMetadata,
  knowsValueRefs,
  valueRefsUnknown,
} from './known-fields.js';
export { invitesCallers, LEADER_HEALTH_NAME } from './leader-probe.js';
export { LeaderSeeker } from './leader-seeker.js';
export { callOnOwnConnection } from './own-connection.js';
export type { TokenSource } from './token-source.js';
export {
  identifyProcess,
  isRunning,
  localClustersFolder,
  readLocalCluster,
  readLocalClusters,
} from './local-cluster/listing.js';
export type { LocalCluster, LocalServer, ProcessIdentity } from './local-cluster/listing.js';
export { checkLocalConnection, findLocalCluster } from './local-cluster/lookup.js';
export { plainSettingsOf } from './plain-settings.js';
export type { PlainSettings } from './plain-settings.js';
export { apiError, invalidArgument } from './api-error.js';
export { isUnanswered, RpcError, rpcError, RpcSetupError } from './rpc-error.js';
export { httpsCredentials, onHttpsRenewed, serverCredentials, usesTls } from './security.js';
export type { RpcSecurity } from './security.js';
export { checkServer } from './server-identity.js';
export { createRpcServer } from './server.js';
export type { RpcServer, RpcServerOptions } from './server.js';
export { decodeStatus, encodeStatus, toGrpcStatus, toRpcError } from './status-details.js';
export { certificatesIn, currentCopy } from './certificate-chain.js';
export { followOutboundTls, renewedHttpsAgent } from './outbound-tls.js';
export type { CurrentSecureContext } from './outbound-tls.js';
export { refreshTlsFiles } from './renewed-files.js';
export type { OwnCertificate } from './tls-files.js';
export { refuseUnknownFields } from './strict-calls.js';
export { acceptStream, closed, messagesOf, tryWrite, writeAfterOthers, writeWithBackpressure } from './streams.js';
export { ConcurrencyLimiter } from './concurrency-limiter.js';
export { TransferConnections } from './values/transfer-connections.js';
export {
  checkedValue,
  receiveValue,
  sendValue,
  SourceChangedError,
  sourceOfBytes,
  TRANSFER_STALL_MS,
} from './values/value-streams.js';
export type { ValueName, ValueSource } from './values/value-streams.js';
export { AttemptValues } from './worker/attempt-values.js';
export { sinkInto, ValueTransferError } from './worker/value-transfer.js';
export type { ValueSink, ValueTransferCode } from './worker/value-transfer.js';
export { CoordinatorAddresses } from './worker/coordinators.js';
export { clusterOutdated, FollowedCluster } from './worker/followed-cluster.js';
export type { Followed } from './worker/followed-cluster.js';
export { heartbeatPaceMs, Heartbeats } from './worker/heartbeats.js';
export { JournalOutbox } from './worker/journal-writes.js';
export { WorkerLease, workerLeaseMs } from './worker/lease.js';
export { LogPusher } from './worker/log-pusher.js';
export type { LogReading, PushStream } from './worker/log-pusher.js';
export { ReportOutbox } from './worker/reports.js';
export { WorkerSession } from './worker/session.js';
export type { SessionOwner } from './worker/session.js';
export { bootstrapFile, tokenIn } from './bearer.js';
export { clusterKeyIn } from './cluster-key.js';
export { keyFileModeProblem } from './key-file-mode.js';
export { onHandshakeRefused } from './handshakes.js';
export { MAX_MESSAGE_BYTES } from './limits.js';
export type { WriteIdentity } from './write-identity.js';
