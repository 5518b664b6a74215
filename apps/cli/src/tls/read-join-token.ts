import { parseJoinToken, type JoinToken } from '@synod/base';
import { UsageError } from '@synod/config';
import { readAll, type CliIo } from '../io/io.js';

const MAX_WORD_BYTES = 4_096;

export const WORD_HELP =
  'of `synod cluster invite --role`; - reads it from standard input, where no other user sees it';

/** The word of a command line. It is a secret: no message repeats it. */
export async function givenWord(text: string, io: CliIo): Promise<JoinToken> {
  const given = text === '-' ? await readAll(io.stdin, MAX_WORD_BYTES).then(String, () => '') : text;
  const word = parseJoinToken(given);
  if (word !== undefined) return word;
  throw new UsageError(
    { code: 'invalidValue', option: 'word' },
    'this is not a whole word that brings a certificate: synod cluster invite --role ROLE prints one',
  );
}
