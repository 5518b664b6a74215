const MIB = 1024 * 1024;

/**
 * The size limit of a gRPC message, in bytes. Clients and servers must use the same limit. It is twice the 4 MiB limit
 * of a log entry, so that a Paxos message can carry the largest entry with room to spare. The additional bytes are
 * for the field header of a message that holds a bundle's archive of exactly 8 MiB.
 */
export const MAX_MESSAGE_BYTES = 8 * MIB + 5;

/**
 * The HTTP/2 flow-control window of each connection and each stream, in bytes. With HTTP/2's default of 64 KiB, sending
 * an 8 MiB message would take 128 round trips. A window above 1 MiB would only let more data pile up in memory when a
 * receiver stops reading.
 */
export const FLOW_CONTROL_WINDOW_BYTES = 1 * MIB;

/**
 * While a call is open, the client pings the server every 3 s and waits up to 3 s for the reply. So it detects a dead
 * host within 6 s. More frequent pings would be costly with 2,000 workers. A shorter timeout could drop healthy
 * connections, because a busy server's event loop can stall for 1 to 2 s.
 */
export const CLIENT_KEEPALIVE_TIME_MS = 3_000;
export const CLIENT_KEEPALIVE_TIMEOUT_MS = 3_000;

/**
 * The server pings each client every 5 s and waits up to 5 s for the reply, so it drops a vanished client within 10 s.
 * These times are generous on purpose: a worker that freezes for a few seconds should keep its connection. Whether the
 * worker loses its jobs depends on its heartbeats, not on these pings.
 */
export const SERVER_KEEPALIVE_TIME_MS = 5_000;
export const SERVER_KEEPALIVE_TIMEOUT_MS = 5_000;

/**
 * The delay before the first attempt to reconnect. Later delays grow up to `RECONNECT_BACKOFF_MAX_MS`, so a client
 * finds a restarted coordinator within 1 s.
 */
export const RECONNECT_BACKOFF_INITIAL_MS = 100;
export const RECONNECT_BACKOFF_MAX_MS = 1_000;

/**
 * How long a unary call waits for a connection before it fails with UNAVAILABLE. Without this limit, an unresponsive
 * host (powered off, packets dropped) would use up the call's deadline, leaving no time to try another host.
 */
export const CONNECT_TIMEOUT_MS = 2_000;

/**
 * The time limit for establishing a connection, including the TLS and HTTP/2 handshakes, in milliseconds. A streaming
 * call waits this long for its connection. The limit is long enough for a server to handle thousands of workers that
 * connect at once. It is also short enough to leave a client time to try a second coordinator, within the client's
 * default deadline of 30 s.
 */
export const CONNECT_LIMIT_MS = 10_000;

/**
 * The time limit for TCP's own handshake, in milliseconds. Linux sends its first packet at least three times within this
 * limit. After it, the host name is resolved again and a new attempt starts.
 */
export const TCP_CONNECT_LIMIT_MS = 5_000;

/** The deadline of a unary call whose caller sets no deadline, in milliseconds. */
export const DEFAULT_DEADLINE_MS = 10_000;

/**
 * The longest deadline that is sent with a call, in milliseconds. A grpc-js server sets one timer for a deadline, which
 * fires at once beyond 24.8 days.
 */
export const MAX_DEADLINE_MS = 24 * 86_400_000;

/**
 * When a call has failed at every address, the client pauses before trying all addresses again. This is the first
 * pause. Later pauses grow up to `FAILOVER_BACKOFF_MAX_MS`.
 */
export const FAILOVER_BACKOFF_INITIAL_MS = 50;
export const FAILOVER_BACKOFF_MAX_MS = 1_000;

/**
 * How many outgoing messages may wait in a stream's queue before `tryWrite` refuses more. Together with
 * `MAX_MESSAGE_BYTES`, this limits the stream's memory use.
 */
export const MAX_QUEUED_MESSAGES = 256;

/**
 * The size limit of the error details that are sent in gRPC trailers, in bytes. Clients built on gRPC's C core (Python,
 * C++, Ruby, PHP) fail without explanation if the trailers exceed 8 KiB in total. This limit is lower, to leave room
 * for the status, the content type and similar headers.
 */
export const MAX_ERROR_TRAILERS_BYTES = 7_500;
