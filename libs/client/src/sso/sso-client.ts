import { callUnary, knownFieldsMetadata } from '@synod/rpc';
import {
  readAccessToken,
  readBeginSignInResponse,
  readFinishSignInResponse,
  readNewSession,
  readRevokeSessionsResponse,
  readSignInProvider,
  readSsoProvider,
  writeSetSsoRequest,
  type WireNewSession,
} from '@synod/wire';
import { rejectBadArguments, type MethodRules } from '../arguments/check-arguments.js';
import { SSO_CALLS } from '../arguments/group-rules.js';
import type { CallOptions, Calls } from '../connection/calls.js';
import { wholeList } from '../connection/whole-list.js';
import { checked } from '../convert/checks.js';
import { mayHaveTakenEffect, toClientError } from '../connection/faults.js';
import { clientError, type SynodClientError } from '../errors.js';
import type {
  AccessToken,
  NewSession,
  PendingSignIn,
  SessionsRevocation,
  SignInOutcome,
  SignInProvider,
  SsoChange,
  SsoProvider,
} from '../generated/api-types.js';

/** For calls that wait for a provider. A try that is given up may use up a code, or leave a session behind. */
const PATIENT = { enoughMs: 20_000 };

/** Single sign-on: providers, their rules, and sessions. Available as `client.sso`. */
export class SsoClient {
  static {
    rejectBadArguments(this.prototype, SSO_CALLS satisfies MethodRules<SsoClient>);
  }

  /** @internal Use `client.sso`. */
  constructor(private readonly calls: Calls) {}

  /**
   * Replaces all providers and their rules, and ends each session that the new rules might decide differently. Each rule
   * needs either `queues` or `allQueues: true`.
   */
  set(providers: readonly SsoProvider[], options: CallOptions = {}): Promise<SsoChange> {
    const request = writeSetSsoRequest(checked('SetSsoRequest', { providers }));
    const metadata = knownFieldsMetadata('SsoProvider');
    return this.calls.change(({ sso }, once) => callUnary(sso, 'setSso', request, { ...once, metadata }), options);
  }

  /** Removes all providers, which ends all sessions. */
  disable(options: CallOptions = {}): Promise<SsoChange> {
    return this.calls.change(({ sso }, once) => callUnary(sso, 'setSso', { disable: true }, once), options);
  }

  /** Returns the providers and their rules. Client secrets are hidden, in a form with which `set` keeps them. */
  async get(options: CallOptions = {}): Promise<readonly SsoProvider[]> {
    const { providers } = await this.calls.withFailover(({ sso }, once) => callUnary(sso, 'getSso', {}, once), options);
    return providers.map(readSsoProvider) as SsoProvider[];
  }

  /** Lists the valid sessions, oldest first. */
  async sessions(options: CallOptions = {}): Promise<readonly AccessToken[]> {
    const pages = await wholeList((page) =>
      this.calls.withFailover(({ sso }, once) => callUnary(sso, 'listSessions', page, once), options),
    );
    return pages.flatMap(({ sessions }) => sessions.map(readAccessToken));
  }

  /**
   * Ends all sessions of the person or program with this subject or name. The stored tokens that they have created stay
   * valid, and the result lists them.
   * @throws SynodClientError `notFound` if the cluster knows no such user
   */
  async revokeSessions(
    user: string,
    { provider = '', ...options }: CallOptions & { readonly provider?: string | undefined } = {},
  ): Promise<SessionsRevocation> {
    return readRevokeSessionsResponse(
      await this.calls.change(({ sso }, once) => callUnary(sso, 'revokeSessions', { user, provider }, once), options),
    );
  }

  /** Lists the providers that a caller can sign in with. It needs no token. */
  async providers(options: CallOptions = {}): Promise<readonly SignInProvider[]> {
    const { providers } = await this.calls.withFailover(
      ({ sso }, once) => callUnary(sso, 'listSignInProviders', {}, once),
      options,
    );
    return providers.map(readSignInProvider);
  }

  /** Starts a person's sign-in. Without a `redirectUri`, it uses the device flow. */
  async beginSignIn(
    provider: string,
    { redirectUri = '', ...options }: CallOptions & { readonly redirectUri?: string } = {},
  ): Promise<PendingSignIn> {
    const request = { provider, redirectUri };
    return readBeginSignInResponse(
      await this.calls.withFailover(({ sso }, once) => callUnary(sso, 'beginSignIn', request, once), {
        ...PATIENT,
        ...options,
      }),
    );
  }

  /** Finishes a sign-in with the query string that the browser has brought back, or asks how a device flow stands. */
  async finishSignIn(
    handle: string,
    { callbackQuery = '', ...options }: CallOptions & { readonly callbackQuery?: string } = {},
  ): Promise<SignInOutcome> {
    const request = { handle, callbackQuery };
    let firstFailure: SynodClientError | undefined;
    const response = await this.calls.withFailover(
      ({ sso }, once) =>
        callUnary(sso, 'finishSignIn', request, once).catch((error: unknown) => {
          const failure = toClientError(error);
          if (firstFailure !== undefined && failure.facts.reason === 'CODE_REFUSED') throw interrupted(firstFailure);
          if (mayHaveTakenEffect(failure)) firstFailure ??= failure;
          throw failure;
        }),
      { ...PATIENT, ...options },
    );
    return readFinishSignInResponse(response);
  }

  /**
   * Starts a session with an OpenID Connect token, or renews the session whose secret is `renew`. With the option
   * `identityTokenFile`, a client does that by itself.
   */
  async exchange(
    identityToken: string,
    { renew = '', ...options }: CallOptions & { readonly renew?: string | undefined } = {},
  ): Promise<NewSession> {
    const request = { identityToken, renew };
    const { session } = await this.calls.patiently(
      ({ sso }, once) => callUnary(sso, 'exchangeToken', request, once),
      options,
    );
    return readNewSession(session as WireNewSession);
  }

  /** Ends this client's own session. It does nothing if the client's token is not a session. */
  async signOut(options: CallOptions = {}): Promise<void> {
    await this.calls.patiently(({ sso }, once) => callUnary(sso, 'signOut', {}, once), options);
  }
}

/** The error for a sign-in whose code was used up by a try that failed. */
function interrupted(cause: SynodClientError): SynodClientError {
  const message = `the sign-in was interrupted (${cause.message}): sign in again`;
  return clientError('aborted', message, { reason: 'SIGN_IN_INTERRUPTED', cause });
}
