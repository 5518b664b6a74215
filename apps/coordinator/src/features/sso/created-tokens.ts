// Finds the stored tokens that a user has created. A token records its creator only as text, as `tokenName` writes it.
import { sessionsOfUser, tokenState, userMatcher } from '@synod/jobs';
import type { JobsView, RevokeSessions, SignIn, TokenRecord } from '@synod/jobs';
import { tokenName } from '../../api/access/judge.js';

/** Matches `user NAME (PROVIDER SUBJECT)` and `user SUBJECT (PROVIDER)`. */
const USER_NAME = /^user (.+?) \(([\w.-]+)(?: (.+))?\)$/;

type Access = Pick<JobsView['access'], 'sessions' | 'tokens'>;
type User = Pick<SignIn, 'provider' | 'subject'>;

/** Returns the valid tokens that the user has created, and those that were created with such a token, oldest first. */
export function tokensCreatedBy(access: Access, revocation: RevokeSessions, nowMs: number): TokenRecord[] {
  const tokens = access.tokens();
  const users = usersNamed(access, revocation);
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

/** Returns the users that a revocation names, and that still have a session which is not revoked. */
export function usersLeftSignedIn(access: Access, revocation: RevokeSessions): User[] {
  const keyOf = ({ provider, subject }: User) => `${provider} ${subject}`;
  const signedIn = new Set(
    access.sessions().flatMap(({ signIn, revoked }) => (signIn && !revoked ? keyOf(signIn) : [])),
  );
  const users = usersNamed(access, revocation).filter((user) => signedIn.has(keyOf(user)));
  return [...new Map(users.map((user) => [keyOf(user), user])).values()];
}

function usersNamed(access: Access, revocation: RevokeSessions): User[] {
  return [
    ...sessionsOfUser(access.sessions(), revocation).flatMap(({ signIn }) => signIn ?? []),
    // The cluster may have forgotten the user's sessions of that name.
    ...creatorsNamed(access.tokens(), revocation),
  ];
}

function creatorsNamed(tokens: readonly TokenRecord[], revocation: RevokeSessions): User[] {
  const isUser = userMatcher(revocation.user);
  return tokens.flatMap(({ createdBy }) => {
    const [, name = '', provider = '', subject = name] = USER_NAME.exec(createdBy) ?? [];
    const isNamed = (isUser(name) || isUser(subject)) && [provider, ''].includes(revocation.provider);
    return isNamed ? [{ provider, subject }] : [];
  });
}
