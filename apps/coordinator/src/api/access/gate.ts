import type { CancelTimer, Clock, Timers } from '@synod/base';
import { RequestRefusedError } from '@synod/contracts';
import type { AccessMode, AccessView } from '@synod/jobs';
import { apiError, clusterKeyIn, onlyFor, tokenIn, unmappedHost } from '@synod/rpc';
import type { CallContext, RpcSecurity } from '@synod/rpc';
import { POD_LINGER_MS } from '@synod/wire';
import type { StatusDescription } from '@synod/wire';
import type { ReadGate } from '../../kernel/leadership/read-gate.js';
import { leaderWaitMs } from '../rpc-context.js';
import { canAuthenticateProcesses } from './access-options.js';
import { callerOf, setCaller } from './caller.js';
import type { Caller } from './caller.js';
import { isProcessFor, judge, tokenName } from './judge.js';
import type { Credentials, Denial } from './judge.js';
import type { Permission } from './permissions.js';
import type { Refusals } from './refusals.js';
import { digestOf, podNameIn } from './token-secrets.js';
import type { TokenDigest } from './token-secrets.js';

export interface GateModules {
  readonly access: Pick<AccessView, 'mode' | 'token' | 'pod'>;
  /** The access mode (tokens required or not) to use until a mode has been set in the replicated state. */
  readonly firstMode: AccessMode;
  /** If true, tokens are required whatever the replicated state says. */
  readonly requireTokens?: boolean | undefined;
  readonly security: RpcSecurity;
  readonly reads: Pick<ReadGate, 'pass'>;
  readonly refusals: Pick<Refusals, 'count' | 'record'>;
  readonly clock: Clock;
  readonly timers: Timers;
}

/** How often calls in progress are checked for expired tokens. */
const SWEEP_MS = 500;
/** How often this coordinator confirms with the leader that it has applied all token revocations. */
const CONFIRM_EVERY_MS = 2_000;
/**
 * How long this coordinator keeps accepting access tokens without contact with the leader. After that it refuses all
 * tokens, because it may have missed a revocation.
 */
const MAX_UNCONFIRMED_MS = 10_000;

/** A call, and the credentials that it presented. */
interface GatedCall extends Pick<Credentials, 'identity' | 'hasClusterKey'> {
  readonly call: CallContext;
  readonly method: string;
  readonly permission: Permission;
  readonly address: string;
  readonly digest: TokenDigest | undefined;
  /** The pod whose credential the caller claims to have. */
  readonly podName: string | undefined;
  /** True if the caller was let in without a certificate. It then needs a valid token even in an open cluster. */
  readonly needsToken: boolean;
}

/** Authorizes one call. `needsToken` says that the call's listener has let the caller in without a certificate. */
export type Guard = (call: CallContext, needsToken?: boolean) => void | Promise<void>;

/**
 * Authorizes every gRPC and HTTP call before its handler runs.
 *
 * Tokens are looked up in this replica's state, which may not show a recent revocation yet. That is safe for writes,
 * because the state machine authorizes each write again when applying it. It is safe for reads, because a read first
 * waits for this replica to catch up. If catching up applies a revocation, all calls with that token are ended,
 * including the waiting read.
 */
export class Gate {
  /**
   * The reads and streams in progress, tracked so that they can be ended if their token is revoked. Calls from the
   * cluster's own processes are not tracked.
   */
  private readonly open = new Set<GatedCall>();
  private confirmedAtMs = -Infinity;
  /**
   * The last time at which the cluster didn't require access tokens yet. A coordinator that requires tokens must check
   * with the leader for revoked tokens at least every `MAX_UNCONFIRMED_MS`, or else end its calls in progress. The
   * deadline for the first check counts from this time.
   */
  private lastOpenAtMs = -Infinity;
  private readonly allowsUnidentified: boolean;
  private readonly cancelTimers: readonly CancelTimer[];

  constructor(private readonly modules: GateModules) {
    this.allowsUnidentified =
      modules.security.allowUnidentified === true || !canAuthenticateProcesses(modules.security);
    const confirm = (): void => {
      // Ignore a failure to reach the leader. If failures persist for `MAX_UNCONFIRMED_MS`, tokens stop being accepted.
      const checksTokens = this.mode === 'tokens' || [...this.open].some(({ needsToken }) => needsToken);
      if (checksTokens) this.confirm(MAX_UNCONFIRMED_MS).catch(() => undefined);
    };
    this.cancelTimers = [
      modules.timers.every(SWEEP_MS, () => this.sweep()),
      modules.timers.every(CONFIRM_EVERY_MS, confirm),
    ];
  }

  get mode(): AccessMode {
    return this.alwaysRequiresTokens ? 'tokens' : (this.modules.access.mode() ?? this.modules.firstMode);
  }

  get alwaysRequiresTokens(): boolean {
    return this.modules.requireTokens === true;
  }

  /**
   * Returns the function that authorizes calls to one RPC or HTTP route. If the route declares no `permission`, the
   * function refuses every call.
   */
  guard(method: string, permission: Permission | undefined): Guard {
    if (permission === undefined) {
      return () => {
        throw apiError('UNDECLARED', `${method} declares no permission, so all calls are denied.`);
      };
    }
    const key = clusterKeyIn(this.modules.security);
    // Restrict internal RPCs to the cluster's own processes, even while access tokens are not required. Internal RPCs
    // can submit any command, and they share a port with the public API, so any client could otherwise call them.
    const whileOpen = permission.inner ? onlyFor(permission.processes ?? [], this.modules.security) : undefined;
    return (call, needsToken = false) => {
      const secret = tokenIn(call.metadata);
      const gated = {
        call,
        method,
        permission,
        address: hostOf(call.peer),
        identity: needsToken ? undefined : call.identity,
        hasClusterKey: !needsToken && key?.matches(call.metadata) === true,
        needsToken,
        digest: secret === undefined ? undefined : digestOf(secret),
        podName: secret === undefined ? undefined : podNameIn(secret),
      };
      if (!this.needsConfirmation(gated)) return this.admit(gated, whileOpen);
      return this.confirm(Math.min(CONFIRM_EVERY_MS, leaderWaitMs(call.remainingMs))).then(() =>
        this.admit(gated, whileOpen),
      );
    };
  }

  /**
   * Called for every failed call, to record those that failed because access was denied. This also catches denials that
   * come from the call's handler, such as for a queue that the caller may not use.
   */
  failed(call: CallContext, { status, reason }: Pick<StatusDescription, 'status' | 'reason'>): void {
    const caller = callerOf(call);
    if (caller !== undefined && (status === 'UNAUTHENTICATED' || status === 'PERMISSION_DENIED'))
      this.modules.refusals.record(caller, reason);
  }

  /**
   * Ends the calls in progress that are no longer authorized. Runs periodically, and whenever a token is revoked or the
   * access mode changes.
   */
  sweep(): void {
    const nowMs = this.modules.clock.monotonicMs();
    if (this.mode === 'open') this.lastOpenAtMs = nowMs;
    const { isUnconfirmed } = this;
    const wasRecentlyOpen = nowMs - this.lastOpenAtMs <= MAX_UNCONFIRMED_MS;
    for (const gated of this.open) {
      if (!this.requiresToken(gated)) {
        // A client's stream may last for days. Its token may have become known, or invalid, since the stream began.
        if (gated.digest !== undefined && !gated.permission.inner) this.judge(gated);
        continue;
      }
      const isCutOff = isUnconfirmed && (gated.needsToken || !wasRecentlyOpen);
      const { caller, denial } = this.judge(gated);
      // Every pod ends this way, so that is no refusal for the log.
      const refusal = denial && (gated.podName === undefined ? errorOf(denial) : podClosed());
      const endedBy = refusal ?? (isCutOff ? noLeader() : undefined);
      if (endedBy === undefined) continue;
      this.open.delete(gated);
      setCaller(gated.call, { ...caller, endedBy });
      gated.call.fail(endedBy);
    }
  }

  /** Returns the calls in progress that are allowed only because the cluster doesn't require access tokens yet. */
  tolerated(): readonly { readonly caller: Caller; readonly reason: string }[] {
    return [...this.open]
      .map((gated) => this.judge(gated))
      .flatMap(({ caller, denial }) => (denial ? [{ caller, reason: denial.reason }] : []));
  }

  stop(): void {
    for (const cancel of this.cancelTimers) cancel();
  }

  private requiresToken({ needsToken }: GatedCall): boolean {
    return needsToken || this.mode === 'tokens';
  }

  private get isUnconfirmed(): boolean {
    return this.modules.clock.monotonicMs() - this.confirmedAtMs > MAX_UNCONFIRMED_MS;
  }

  /**
   * Returns true if this coordinator must catch up with the leader before it authorizes the call. There are two cases.
   * An unknown token may have just been created. A known token may have been revoked, if this coordinator hasn't heard
   * from the leader recently.
   */
  private needsConfirmation(gated: GatedCall): boolean {
    const { digest, permission } = gated;
    if (digest === undefined || permission.public) return false;
    const { token, pod } = this.credentialsOf(gated);
    const isUnknown = token === undefined && pod === undefined;
    if (!this.requiresToken(gated)) return permission.inner === true && isUnknown;
    return isUnknown || this.isUnconfirmed;
  }

  private async confirm(waitMs: number): Promise<void> {
    const askedAtMs = this.modules.clock.monotonicMs();
    await this.modules.reads.pass(waitMs);
    this.confirmedAtMs = Math.max(this.confirmedAtMs, askedAtMs);
  }

  private admit(gated: GatedCall, whileOpen: ((call: CallContext) => void) | undefined): void {
    const { call, permission } = gated;
    const { caller, denial } = this.judge(gated);
    if (denial !== undefined) {
      if (this.requiresToken(gated)) throw errorOf(denial);
      whileOpen?.(call);
      this.modules.refusals.count(caller, denial.reason);
    }
    if (caller.trusted || permission.public || permission.isChange) return;
    this.open.add(gated);
    call.onEnd(() => this.open.delete(gated));
  }

  /**
   * Decides whether a call is allowed, and stores the caller's identity with the call so that its handler can read it.
   */
  private judge(gated: GatedCall): { readonly caller: Caller; readonly denial: Denial | undefined } {
    const { call, method, address, permission, identity } = gated;
    const credentials = this.credentialsOf(gated);
    const denial = judge(permission, credentials, this.modules.clock.wallMs());
    const trusted = isProcessFor(permission, credentials);
    const token = denial !== undefined || trusted || permission.public ? undefined : credentials.token;
    const caller = {
      method,
      address,
      principal: principalOf(credentials),
      trusted,
      token,
      pod: credentials.pod,
      mayRelay: identity
        ? identity.role === 'coordinator'
        : gated.hasClusterKey || (this.allowsUnidentified && !this.requiresToken(gated)),
      tokenId: token?.tokenId ?? '',
      queues: token?.queues ?? [],
      ...(gated.needsToken && { needsToken: true as const }),
    };
    setCaller(call, caller);
    return { caller, denial };
  }

  private credentialsOf({ identity, hasClusterKey, digest, podName }: GatedCall): Credentials {
    const known = digest && this.modules.access.token(digest.tokenId);
    return {
      identity,
      hasClusterKey,
      presentsToken: digest !== undefined,
      token: known?.hash === digest?.hash ? known : undefined,
      pod: podName !== undefined && this.isPodCredential(podName, digest) ? podName : undefined,
    };
  }

  private isPodCredential(name: string, digest: TokenDigest | undefined): boolean {
    const pod = this.modules.access.pod(name);
    if (pod === undefined || pod.credentialHash !== digest?.hash) return false;
    return pod.endedAtMs === undefined || this.modules.clock.wallMs() < pod.endedAtMs + POD_LINGER_MS;
  }
}

function principalOf({ token, pod, identity }: Credentials): string {
  if (token !== undefined) return tokenName(token);
  if (pod !== undefined) return `pod ${pod}`;
  return identity ? `${identity.role} ${identity.name}` : '';
}

function errorOf({ reason, message }: Denial): Error {
  return apiError(reason, message);
}

function podClosed(): Error {
  return apiError('WORKER_CLOSED', 'This pod has ended, and so has its credential.');
}

function noLeader(): Error {
  return new RequestRefusedError({ code: 'noLeader', retryAfterMs: SWEEP_MS });
}

/** Returns the host part of a peer's address. The port is dropped because it differs for each connection. */
function hostOf(peer: string): string {
  return unmappedHost(peer.replace(/:\d+$/, ''));
}
