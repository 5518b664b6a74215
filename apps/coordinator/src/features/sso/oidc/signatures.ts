import * as jose from 'jose';

export type KeySet = ReturnType<typeof jose.createLocalJWKSet> | ReturnType<typeof jose.createRemoteJWKSet>;

/**
 * Verifies a token with a provider's keys. jose fetches them again only if none fits the token's header. But a provider
 * may replace a key that has no id, or keep the id, so a wrong signature also causes a fetch.
 */
export async function verifyToken(
  token: string,
  keys: KeySet,
  options: jose.JWTVerifyOptions,
): Promise<jose.JWTPayload> {
  try {
    return await verifyWithFittingKeys(token, keys, options);
  } catch (error) {
    if (!(error instanceof jose.errors.JWSSignatureVerificationFailed) || !('reload' in keys) || keys.coolingDown) {
      throw error;
    }
    await keys.reload();
    return verifyWithFittingKeys(token, keys, options);
  }
}

/** Several keys fit if the token names none, or if they share an id. jose then leaves it to the caller to try each. */
async function verifyWithFittingKeys(
  token: string,
  keys: KeySet,
  options: jose.JWTVerifyOptions,
): Promise<jose.JWTPayload> {
  try {
    return (await jose.jwtVerify(token, keys, options)).payload;
  } catch (error) {
    if (!(error instanceof jose.errors.JWKSMultipleMatchingKeys)) throw error;
    for await (const key of error) {
      const verified = await jose.jwtVerify(token, key, options).catch(ignoreWrongKey);
      if (verified !== undefined) return verified.payload;
    }
    throw new jose.errors.JWSSignatureVerificationFailed();
  }
}

/** jose throws a TypeError for a key that is too short to trust. */
function ignoreWrongKey(error: unknown): undefined {
  if (error instanceof jose.errors.JWSSignatureVerificationFailed || error instanceof TypeError) return undefined;
  throw error;
}
