import { revokeSessionsFromWire, setSsoFromWire, ssoProviderToWire, tokenToWire } from '@synod/contracts';
import { tokenState } from '@synod/jobs';
import type { Command, CommandReply } from '@synod/jobs';
import { unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { ADMIN } from '../../api/access/permissions.js';
import { optionalPage } from '../../api/optional-pages.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { storeAnswer } from '../writes/index.js';
import { tokensCreatedBy, usersLeftSignedIn } from './created-tokens.js';
import { refuseDroppedFor } from './older-edits.js';
import type { SsoModules } from './sessions.js';
import { warningsOf } from './warnings.js';

const EXAMPLE_PROVIDER = {
  name: 'company',
  for: 'people',
  issuer: 'https://login.example.com',
  audience: 'synod',
  rules: [{ claims: { groups: 'data' }, role: 'submitter', queues: ['reports'] }],
};

/** The RPCs with which an admin manages providers and sessions. */
export function ssoRpcs({ view, reads, propose, clock }: SsoModules) {
  const tag = 'sso';

  function proposeFor(command: Command, call: CallContext) {
    return propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call);
  }

  return defineRpcs({
    setSso: {
      permission: ADMIN,
      http: {
        method: 'PUT',
        path: '/v1/sso',
        tag,
        summary: 'Set the providers and rules of single sign-on',
        bodyRequired: true,
        problems: [409],
        example: { providers: [EXAMPLE_PROVIDER] },
      },
      handler: unary(async (request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const stored = view.access.ssoProviders();
        const command = setSsoFromWire(request, stored);
        refuseDroppedFor(stored, command.providers, call);
        const kept = new Set(command.providers.map(({ name }) => name));
        const answer = {
          removedProviders: stored.map(({ name }) => name).filter((name) => !kept.has(name)),
          warnings: command.providers.flatMap(warningsOf),
        };
        storeAnswer(call, answer);
        const { count } = expectReply(await proposeFor(command, call), 'sessionsEnded');
        return { endedSessions: count, ...answer };
      }),
    },

    getSso: {
      permission: { roles: ADMIN.roles },
      http: { method: 'GET', path: '/v1/sso', tag, summary: 'Get the providers and rules, without their secrets' },
      handler: unary(async (_, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        return { providers: view.access.ssoProviders().map(ssoProviderToWire) };
      }),
    },

    listSessions: {
      permission: { roles: ADMIN.roles },
      http: {
        method: 'GET',
        path: '/v1/sso/sessions',
        tag,
        summary: 'List the valid sessions',
        inQuery: ['pageSize', 'pageToken'],
      },
      handler: unary(async (request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const nowMs = clock.wallMs();
        const { items, nextPageToken } = optionalPage(
          view.access.sessions().filter((session) => tokenState(session, nowMs) === 'valid'),
          request,
          ({ createdAtMs, tokenId }) => `${String(createdAtMs).padStart(16, '0')}_${tokenId}`,
        );
        return { sessions: items.map((session) => tokenToWire(session, nowMs)), nextPageToken };
      }),
    },

    revokeSessions: {
      permission: ADMIN,
      http: {
        method: 'POST',
        path: '/v1/sso:revoke',
        tag,
        summary: 'End all sessions of one person or program',
        bodyRequired: true,
        problems: [404, 409],
        example: { user: 'ann@example.com' },
      },
      handler: unary(async (request, call) => {
        const command = revokeSessionsFromWire(request);
        const replies = [await proposeFor(command, call)];
        // The state machine knows no name that only a token records.
        for (const { provider, subject } of usersLeftSignedIn(view.access, command)) {
          replies.push(await proposeFor({ type: 'revokeSessions', user: subject, provider }, call));
        }
        const nowMs = clock.wallMs();
        const createdTokens = tokensCreatedBy(view.access, command, nowMs).map((token) => tokenToWire(token, nowMs));
        const isKnownUser = createdTokens.length > 0 || !replies.every(hasFoundNoSessions);
        const endedSessions = replies
          .filter((reply) => !(isKnownUser && hasFoundNoSessions(reply)))
          .reduce((sum, reply) => sum + expectReply(reply, 'sessionsEnded').count, 0);
        return { endedSessions, createdTokens };
      }),
    },
  });
}

function hasFoundNoSessions(reply: CommandReply): boolean {
  return reply.type === 'refused' && reply.refusal.code === 'sessionsUnknown';
}
