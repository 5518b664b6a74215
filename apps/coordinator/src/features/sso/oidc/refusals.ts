// Turns the errors of jose and openid-client into errors for callers. Theirs may carry tokens, so none is passed on.
import { errors } from 'jose';
import { AuthorizationResponseError, ResponseBodyError } from 'openid-client';
import type { SsoProvider } from '@synod/jobs';
import { RpcError } from '@synod/rpc';
import { quoted, refused } from '../claims.js';
import { providerUnreachable } from './provider-fetch.js';

/** Returns the error of this coordinator's own `fetch`, which a library may have wrapped. */
export function ownErrorIn(error: unknown): RpcError | undefined {
  if (error instanceof RpcError) return error;
  return error instanceof Error ? ownErrorIn(error.cause) : undefined;
}

export function innermostMessage(error: unknown): string {
  const { cause, message } = error as Error;
  // The message of a syntax error quotes the response.
  return cause instanceof Error && !(cause instanceof SyntaxError) ? innermostMessage(cause) : message;
}

/** Says why an identity token is refused. */
export function tokenRefusal(provider: SsoProvider, error: unknown): Error {
  if (error instanceof errors.JOSEAlgNotAllowed) {
    return refused('ALGORITHM_REFUSED', 'The identity token must be signed with a private key, as by RS256 or ES256.');
  }
  if (error instanceof errors.JWKSNoMatchingKey || error instanceof errors.JWSSignatureVerificationFailed) {
    return refused(
      'SIGNATURE_INVALID',
      `The identity token is not signed with a key of the provider ${provider.name}.`,
    );
  }
  if (error instanceof errors.JWTExpired) {
    return refused('IDENTITY_EXPIRED', 'The identity token has expired: get a new one, or check the clocks.');
  }
  if (error instanceof errors.JWTClaimValidationFailed && error.claim === 'nbf') {
    return refused('IDENTITY_NOT_YET_VALID', 'The identity token is not valid yet: check the clocks.');
  }
  // jose reports an unusable answer to its request for the keys with these two classes.
  if (error instanceof errors.JWKSInvalid || (error as Error).constructor === errors.JOSEError) {
    return providerUnreachable(provider, `its keys can't be read: ${innermostMessage(error)}`);
  }
  return ownErrorIn(error) ?? refused('IDENTITY_INVALID', `The identity token is invalid: ${innermostMessage(error)}.`);
}

/** Says why a step of a person's sign-in has failed. */
export function signInRefusal({ name }: SsoProvider, error: unknown): Error {
  if (error instanceof AuthorizationResponseError || error instanceof ResponseBodyError) {
    const answer = quoted([error.error, error.error_description].filter(Boolean).join(': '));
    if (error.error === 'invalid_grant')
      return refused('CODE_REFUSED', `The code of this sign-in is used up or has expired: sign in again (${answer}).`);
    return refused('PROVIDER_REFUSED', `The provider ${name} has refused the sign-in: ${answer}.`);
  }
  const problem = innermostMessage(error);
  if (problem.includes('"nonce"'))
    return refused('NONCE_MISMATCH', 'The ID token belongs to another sign-in: sign in again.');
  if (problem.includes('"iss"'))
    return refused('ISSUER_MISMATCH', `This answer doesn't name the provider ${name} as its issuer: sign in again.`);
  return ownErrorIn(error) ?? refused('SIGN_IN_INVALID', `The answer of the provider ${name} is invalid: ${problem}.`);
}
