import { randomBytes } from 'node:crypto';
import { rm, writeFile } from 'node:fs/promises';
import { bootstrapFile, callUnary, RpcError, rpcError } from '@synod/rpc';
import {
  readAccessToken,
  readAuditRecord,
  readGetAccessReportResponse,
  readGetCallerResponse,
  writeCreateTokenRequest,
  writeListAuditRequest,
  writeSetAccessRequest,
} from '@synod/wire';
import {
  refuseUnset,
  rejectBadArguments,
  throwOnBadArguments,
  type MethodRules,
} from '../arguments/check-arguments.js';
import { ACCESS_CALLS, ACCESS_ITERATORS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { checked } from '../convert/checks.js';
import { scheduleSpecOf } from '../convert/schedule.js';
import { clientError } from '../errors.js';
import type {
  AccessMode,
  AccessReport,
  AccessToken,
  AuditFilter,
  AuditRecord,
  Caller,
  NewToken,
  TokenRequest,
} from '../generated/api-types.js';
import { wholeList } from '../connection/whole-list.js';

/**
 * Call options with a longer timeout, for requests that create a token. The token's secret is only in the response. If
 * the client gave up too early, the token would exist but nobody would know its secret.
 */
const PATIENT = { enoughMs: 5_000 };

/** Manages access tokens and the access mode, and reads the audit log. Available as `client.access`. */
export class AccessClient {
  static {
    rejectBadArguments(
      this.prototype,
      ACCESS_CALLS satisfies MethodRules<AccessClient, Exclude<keyof AccessClient, keyof typeof ACCESS_ITERATORS>>,
    );
    throwOnBadArguments(
      this.prototype,
      ACCESS_ITERATORS satisfies MethodRules<AccessClient, keyof typeof ACCESS_ITERATORS>,
    );
  }

  /** @internal Use `client.access`. */
  constructor(private readonly calls: Calls) {}

  async createToken(token: TokenRequest, options: CallOptions = {}): Promise<NewToken> {
    refuseUnset(token, { queues: 'give the token all queues', ttlMs: 'make the token valid for ever' });
    const request = writeCreateTokenRequest(checked('CreateTokenRequest', token));
    return this.calls.withFailover(({ access }, once) => callUnary(access, 'createToken', request, once), {
      ...PATIENT,
      ...options,
    });
  }

  /**
   * Creates an admin token without presenting an existing token. Instead, the caller proves that it can write to a
   * coordinator's data directory. `directory` must be the data directory of one of this client's coordinators.
   */
  async bootstrapToken(directory: string, options: CallOptions = {}): Promise<NewToken> {
    const proof = randomBytes(32).toString('base64url');
    const file = bootstrapFile(directory, proof);
    await writeFile(file, '', { mode: 0o600 }).catch((cause: NodeJS.ErrnoException) => {
      throw clientError(
        'permissionDenied',
        `${directory} can't be written (${cause.code ?? cause.message}): name the --data of a coordinator on this host, as root or as its user`,
        { cause },
      );
    });
    const unasked = new Set(this.calls.channels.addresses);
    const elsewhere = `${directory} is not the data directory of a coordinator that answers at ${[...unasked].join(', ')}: give the address of the one on this host`;
    try {
      return await this.calls.withFailover(
        async ({ access, address }, once) => {
          try {
            return await callUnary(access, 'bootstrapToken', { proof }, once);
          } catch (error) {
            if (!(error instanceof RpcError) || error.reason !== 'PROOF_MISSING') throw error;
            unasked.delete(address);
            const { reason } = error;
            throw unasked.size > 0
              ? rpcError('UNAVAILABLE', 'PROOF_MISSING', elsewhere)
              : clientError('permissionDenied', elsewhere, { reason });
          }
        },
        { ...PATIENT, ...options },
      );
    } finally {
      await rm(file, { force: true });
    }
  }

  /** Lists tokens, oldest first, including expired and revoked tokens. */
  async tokens(options: CallOptions = {}): Promise<readonly AccessToken[]> {
    const pages = await wholeList((page) =>
      this.calls.withFailover(({ access }, once) => callUnary(access, 'listTokens', page, once), options),
    );
    return pages.flatMap(({ tokens }) => tokens.map(readAccessToken));
  }

  /**
   * Revokes a token.
   * @throws SynodClientError `notFound` if the token doesn't exist
   */
  async revokeToken(id: string, options: CallOptions = {}): Promise<void> {
    await this.calls.write(({ access }, once) => callUnary(access, 'revokeToken', { id }, once), options);
  }

  /** Returns this client's identity and permissions, as the cluster sees them. */
  async caller(options: CallOptions = {}): Promise<Caller> {
    return readGetCallerResponse(
      await this.calls.withFailover(({ access }, once) => callUnary(access, 'getCaller', {}, once), options),
    );
  }

  /**
   * Reports the callers that were denied access since the coordinators started. If the cluster doesn't require tokens
   * yet, it reports the callers that would be denied if it did.
   */
  async report(options: CallOptions = {}): Promise<AccessReport> {
    return readGetAccessReportResponse(
      await this.calls.withFailover(({ access }, once) => callUnary(access, 'getAccessReport', {}, once), options),
    );
  }

  /**
   * Sets whether the cluster requires access tokens. Requiring tokens without any admin token would lock everyone out,
   * so in that case an admin token is created. Its secret is returned as `adminToken`, which is otherwise empty.
   */
  async set(mode: AccessMode, options: CallOptions = {}): Promise<{ readonly adminToken: string }> {
    const request = writeSetAccessRequest(checked('SetAccessRequest', { access: mode }));
    return this.calls.write(({ access }, once) => callUnary(access, 'setAccess', request, once), {
      ...PATIENT,
      ...options,
    });
  }

  /** Iterates over the audit log, newest first. Pages are fetched on demand. */
  async *audit(filter: AuditFilter = {}, options: CallOptions = {}): AsyncIterableIterator<AuditRecord> {
    const request = writeListAuditRequest(checked('ListAuditRequest', filter));
    do {
      const page = await this.calls.withFailover(
        ({ access }, once) => callUnary(access, 'listAudit', request, once),
        options,
      );
      for (const record of page.records.map(readAuditRecord))
        yield { ...record, formerSchedule: record.formerSchedule && scheduleSpecOf(record.formerSchedule) };
      request.before = page.nextBefore;
    } while (request.before !== '0');
  }
}
