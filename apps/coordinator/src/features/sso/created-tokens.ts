// Finds the stored tokens that a user has created. A token records its creator only as text, as `tokenName` writes it.
import { sessionsOfUser, tokenState, userMatcher } from '@synod/jobs';
import type { JobsView, RevokeSessions, SignIn, TokenRecord } from '@synod/jobs';
import { tokenName } from '../../api/access/judge.js';

/** Matches `user NAME (PROVIDER SUBJECT)` and `user SUBJECT (PROVIDER)`. */
const USER_NAME = /^user (.+?) \(([\w.-]+)(?: (.+))?\)$/;

type User = Pick<SignIn, 'provider' | 'subject'>;

/** Returns the valid tokens that the user has created, and those that were created with such a token, oldest first. */
export function tokensCreatedBy(
  access: Pick<JobsView['access'], 'sessions' | 'tokens'>,
  revocation: RevokeSessions,
  nowMs: number,
): TokenRecord[] {
  const tokens = access.tokens();
  const users = [
    ...sessionsOfUser(access.sessions(), revocation).flatMap(({ signIn }) => signIn ?? []),
    // The cluster may have forgotten the user's sessions.
    ...creatorsNamed(tokens, revocation),
  ];
  const suffixes = [...new Set(users.map(({ provider, subject }) => ` (${provider} ${subject})`))];
  // This set grows by the names of the tokens that are found. A token is younger than the token that has created it.
  const creators = new Set(users.map(({ provider, subject }) => `user ${subject} (${provider})`));
  const created: TokenRecord[] = [];
  for (const token of tokens) {
    const { createdBy } = token;
    if (!creators.has(createdBy) && !suffixes.some((suffix) => createdBy.endsWith(suffix))) continue;
    creators.add(tokenName(token));
    created.push(token);
  }
  return created.filter((token) => tokenState(token, nowMs) === 'valid');
}

function creatorsNamed(tokens: readonly TokenRecord[], revocation: RevokeSessions): User[] {
  const isUser = userMatcher(revocation.user);
  return tokens.flatMap(({ createdBy }) => {
    const [, name = '', provider = '', subject = name] = USER_NAME.exec(createdBy) ?? [];
    const isNamed = (isUser(name) || isUser(subject)) && [provider, ''].includes(revocation.provider);
    return isNamed ? [{ provider, subject }] : [];
  });
}
