import { parseJoinToken, type JoinToken } from '@synod/base';
import { UsageError } from '@synod/config';
import { readAll, type CliIo } from '../io/io.js';

const MAX_JOIN_TOKEN_BYTES = 4_096;

export const JOIN_TOKEN_HELP =
  'join token from `synod cluster invite --role`; - reads it from standard input, which hides it from other ' + 'users';

/**
 * Parses the join token argument, reading it from standard input if it is `-`. The token is a secret, so no error
 * message includes it.
 */
export async function readJoinToken(text: string, io: CliIo): Promise<JoinToken> {
  const given = text === '-' ? await readAll(io.stdin, MAX_JOIN_TOKEN_BYTES).then(String, () => '') : text;
  const joinToken = parseJoinToken(given);
  if (joinToken !== undefined) return joinToken;
  throw new UsageError(
    { code: 'invalidValue', option: 'word' },
    'this is not a complete join token for a certificate: synod cluster invite --role ROLE prints one',
  );
}
