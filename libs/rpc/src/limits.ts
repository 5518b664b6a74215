const MIB = 1024 * 1024;

/**
 * Largest message, in bytes, in both directions; both ends have to agree. A log entry may hold 4 MiB, and an `accept` or
 * `promised` message must carry one with room to spare.
 */
export const MAX_MESSAGE_BYTES = 8 * MIB;

/**
 * HTTP/2 flow-control window of a connection and of a stream, in bytes. The default of 64 KiB would make a full-sized message
 * wait for 128 round trips of window updates; more than this only adds memory for a receiver that does not read.
 */
export const FLOW_CONTROL_WINDOW_BYTES = 1 * MIB;

/**
 * While a call is open, a client pings its server at this interval and gives up after the timeout, so a dead host is
 * detected within 6 s. A shorter interval is costly with 2,000 agents. A timeout below the longest pause of a server's
 * event loop (1 to 2 s) would break connections that are only slow.
 */
export const CLIENT_KEEPALIVE_TIME_MS = 3_000;
export const CLIENT_KEEPALIVE_TIMEOUT_MS = 3_000;

/**
 * The server's keepalive is slower, so that an agent that freezes for a few seconds keeps its connection; heartbeats
 * decide about its leases. A vanished peer is detected, and its state freed, within 10 s.
 */
export const SERVER_KEEPALIVE_TIME_MS = 5_000;
export const SERVER_KEEPALIVE_TIMEOUT_MS = 5_000;

/** The first and the longest reconnect delay. Clients find a restarted coordinator within 1 s. */
export const RECONNECT_BACKOFF_INITIAL_MS = 100;
export const RECONNECT_BACKOFF_MAX_MS = 1_000;

/**
 * How long a unary call waits for a connection before it fails with UNAVAILABLE. Without this limit, an unresponsive
 * host (powered off, packets dropped) would use up the call's deadline, leaving no time to try another host.
 */
export const CONNECT_TIMEOUT_MS = 2_000;

/**
 * How long the TLS and HTTP/2 handshakes of a connection may take, and how long a stream waits for its connection, in
 * milliseconds. With a shorter limit, a server that thousands of workers connect to at once would see its handshakes abandoned
 * and started again. With a longer one, a client could not try a second coordinator within its default deadline of 30 s.
 */
export const CONNECT_LIMIT_MS = 10_000;

/** The deadline of a unary call whose caller sets no deadline, in milliseconds. */
export const DEFAULT_DEADLINE_MS = 10_000;

/** The longest allowed deadline, in milliseconds. It is the longest delay that Node's timers support. */
export const MAX_DEADLINE_MS = 2_147_483_647;

/** The first and the longest backoff between two rounds over all addresses. See `withFailover`. */
export const FAILOVER_BACKOFF_INITIAL_MS = 50;
export const FAILOVER_BACKOFF_MAX_MS = 1_000;

/** How many messages may queue in a stream before `tryWrite` refuses. With MAX_MESSAGE_BYTES, this bounds memory. */
export const MAX_QUEUED_MESSAGES = 256;

/**
 * The size limit of an error's trailers, in bytes. gRPC's C core (Python, C++, Ruby, PHP) accepts 8 KiB of metadata and
 * fails larger calls without explanation. The rest is left for the status, content type and similar headers.
 */
export const MAX_ERROR_TRAILERS_BYTES = 7_500;
