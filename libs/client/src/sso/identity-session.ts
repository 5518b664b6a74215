import type { CancelTimer } from '@synod/base';
import { rpcError, RpcError, type TokenSource } from '@synod/rpc';
import { SynodClientError } from '../errors.js';
import type { NewSession } from '../generated/api-types.js';
import { systemTime } from '../system-time.js';
import { realTimers } from '../real-time/timers.js';
import { warnOnce } from '../warnings.js';
import type { SsoClient } from './sso-client.js';

/** Where a program's identity comes from. */
export interface Identity {
  /** Returns the present identity token, or undefined if the program goes without a session. */
  read(sso: SsoClient): Promise<string | undefined>;
  /** Returns a session that an earlier process has kept for this identity token. */
  load?(identityToken: string): KeptSession | undefined;
  save?(identityToken: string, session: KeptSession): Promise<void>;
}

export interface KeptSession {
  readonly token: string;
  readonly expiresAtMs: number;
  readonly renewAtMs: number;
}

/** Runs `action` with a client that sends this token, or none. */
export type WithSso = <Result>(
  token: string | undefined,
  action: (sso: SsoClient) => Promise<Result>,
) => Promise<Result>;

/** A session is renewed after this part of its lifetime, which leaves the rest for an outage of the provider. */
const RENEW_AFTER = 1 / 3;
const MAX_RETRY_MS = 30_000;

/**
 * Keeps a program signed in. A renewal keeps the session's secret, so calls and streams never notice it. A session that
 * has ended, as after a change of the rules, is replaced.
 */
export class IdentitySession implements TokenSource {
  problem: string | undefined;
  private session: KeptSession | undefined;
  private isAnonymous = false;
  private refreshing: Promise<void> | undefined;
  private cancelRenewal: CancelTimer | undefined;
  private users = 0;

  constructor(
    private readonly identity: Identity,
    private readonly withSso: WithSso,
  ) {}

  get latest(): string | undefined {
    return this.session?.token;
  }

  /** Renews the session in the background until the returned function is called. */
  hold(): () => void {
    let isHeld = true;
    this.users += 1;
    this.planRenewal();
    return () => {
      if (isHeld) this.users -= 1;
      isHeld = false;
      this.planRenewal();
    };
  }

  async get(): Promise<string | undefined> {
    if (!this.isAnonymous && !this.isValid) await this.refresh().catch(rethrowAsRpcError);
    return this.latest;
  }

  refused(token: string): void {
    if (this.session?.token === token) this.session = { token, expiresAtMs: 0, renewAtMs: 0 };
  }

  private get isValid(): boolean {
    return systemTime.wallMs() < (this.session?.expiresAtMs ?? 0);
  }

  private refresh(): Promise<void> {
    this.refreshing ??= this.withSso(undefined, (sso) => this.signIn(sso))
      .catch((error: unknown) => this.retryLater(error))
      .finally(() => {
        this.refreshing = undefined;
        this.planRenewal();
      });
    return this.refreshing;
  }

  private async signIn(sso: SsoClient): Promise<void> {
    const identityToken = await this.identity.read(sso);
    this.isAnonymous = identityToken === undefined;
    if (identityToken === undefined) return;
    const kept = this.session === undefined ? this.identity.load?.(identityToken) : undefined;
    const askedAtMs = systemTime.wallMs();
    if (kept !== undefined && askedAtMs < kept.renewAtMs) {
      this.session = kept;
      return;
    }
    try {
      const { token, ttlMs } = await this.renewOrStart(sso, identityToken, this.latest ?? kept?.token);
      this.problem = undefined;
      this.session = { token, expiresAtMs: askedAtMs + ttlMs, renewAtMs: askedAtMs + ttlMs * RENEW_AFTER };
      await this.identity.save?.(identityToken, this.session);
    } catch (error) {
      // An earlier process's session serves during an outage, but not if the cluster has refused this identity.
      const isOutage = error instanceof SynodClientError && error.code === 'unavailable';
      if (kept !== undefined && isOutage) this.session = kept;
      throw error;
    }
  }

  private async renewOrStart(sso: SsoClient, identityToken: string, renew: string | undefined): Promise<NewSession> {
    try {
      return await sso.exchange(identityToken, { renew });
    } catch (error) {
      if (!(error instanceof SynodClientError) || error.facts.reason !== 'SESSION_ENDED') throw error;
    }
    const replaced = this.isValid ? this.latest : undefined;
    const session = await sso.exchange(identityToken);
    // This ends the streams that still use the old session, and they reconnect with the new one.
    if (replaced !== undefined) this.withSso(replaced, (old) => old.signOut()).catch(() => undefined);
    return session;
  }

  /** A failure matters to callers only if no valid session is left. */
  private retryLater(error: unknown): void {
    if (this.session === undefined || !this.isValid) throw error;
    const nowMs = systemTime.wallMs();
    const retryMs = Math.min(MAX_RETRY_MS, (this.session.expiresAtMs - nowMs) / 4);
    this.session = { ...this.session, renewAtMs: nowMs + retryMs };
    const { message } = error as Error;
    warnOnce(
      'SYNOD_RENEWAL_FAILED',
      '',
      `the session could not be renewed yet, and lasts until it expires: ${message}`,
    );
  }

  private planRenewal(): void {
    this.cancelRenewal?.();
    if (this.users === 0 || this.session === undefined || !this.isValid) return;
    // If the session has expired by then, the next call tries again and gets the error.
    const renew = () => void this.refresh().catch(() => undefined);
    const timer = realTimers.setTimeout(renew, this.session.renewAtMs - systemTime.wallMs());
    timer.unref();
    this.cancelRenewal = () => realTimers.clearTimeout(timer);
  }
}

/** Gives an error the form in which it can end a gRPC call. */
function rethrowAsRpcError(error: unknown): never {
  let cause = error;
  while (cause instanceof Error && !(cause instanceof RpcError)) cause = cause.cause;
  throw cause instanceof RpcError
    ? cause
    : rpcError('UNAUTHENTICATED', 'IDENTITY_UNAVAILABLE', (error as Error).message);
}
