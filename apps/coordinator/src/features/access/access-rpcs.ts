import { stat } from 'node:fs/promises';
import { accessModeFromWire, accessModes, createTokenFromWire, tokenIdFromWire, tokenToWire } from '@synod/contracts';
import type { TokenRequest } from '@synod/contracts';
import { tokenState } from '@synod/jobs';
import type { AccessMode, Command } from '@synod/jobs';
import { apiError, bootstrapFile, unary } from '@synod/rpc';
import type { CallContext } from '@synod/rpc';
import { callerOf, setCaller } from '../../api/access/caller.js';
import { ADMIN, ANY_TOKEN, methodsFor, OPERATE, PUBLIC, READ, RELAYED } from '../../api/access/permissions.js';
import type { Permissions } from '../../api/access/permissions.js';
import { digestOf, newSecret } from '../../api/access/token-secrets.js';
import { time } from '../../api/http/query-time.js';
import { isRelayed } from '../../api/relayed.js';
import { optionalPage } from '../../api/optional-pages.js';
import { expectReply, leaderWaitMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';
import { defineRpcs } from '../../api/rpc.js';
import { clusterReport, ownReport } from './access-report.js';
import type { AccessReportModules } from './access-report.js';
import { listAudit } from './list-audit.js';

export interface AccessRpcModules extends RpcContext, AccessReportModules {
  readonly directory: string;
  readonly permissions: () => Permissions;
  readonly wallMs: () => number;
}

const FIRST_ADMIN: TokenRequest = { name: 'bootstrap', role: 'admin', queues: [], expiresAtMs: undefined };
/**
 * How long the proof file of `synod token bootstrap` is valid. The command writes this file to prove that it can access
 * the data directory. The file must expire, because it stays behind if the command is killed.
 */
const PROOF_LIFETIME_MS = 120_000;

const GET_CALLER_WAIT_MS = 1_000;

export function accessRpcs(modules: AccessRpcModules) {
  const { view, reads, gate, wallMs } = modules;
  return defineRpcs({
    createToken: {
      permission: ADMIN,
      http: {
        method: 'POST',
        path: '/v1/tokens',
        tag: 'access',
        summary: 'Create a token',
        bodyRequired: true,
        problems: [409],
        example: { role: 'submitter', name: 'deploy' },
      },
      handler: unary((request, call) => createToken(modules, createTokenFromWire(request, wallMs()), call)),
    },

    bootstrapToken: {
      // No token is needed. Instead, the handler requires a file that the caller has written to the data directory.
      permission: PUBLIC,
      handler: unary(({ proof }, call) => bootstrapToken(modules, proof, call)),
    },

    listTokens: {
      permission: { roles: ADMIN.roles },
      http: {
        method: 'GET',
        path: '/v1/tokens',
        tag: 'access',
        summary: 'List tokens, without their secrets',
        inQuery: ['pageSize', 'pageToken'],
      },
      handler: unary(async (request, call) => {
        await reads.pass(leaderWaitMs(call.remainingMs));
        const { items, nextPageToken } = optionalPage(
          view.access.tokens(),
          request,
          ({ createdAtMs, tokenId }) => `${new Date(createdAtMs).toISOString()}_${tokenId}`,
        );
        return { tokens: items.map((token) => tokenToWire(token, wallMs())), nextPageToken };
      }),
    },

    revokeToken: {
      permission: ADMIN,
      http: {
        method: 'DELETE',
        path: '/v1/tokens/{id}',
        tag: 'access',
        summary: 'Revoke a token',
        inPath: ['id'],
        problems: [404, 409],
      },
      handler: unary(async (request, call) => {
        await change(modules, { type: 'revokeToken', tokenId: tokenIdFromWire(request) }, call);
        return {};
      }),
    },

    getCaller: {
      permission: ANY_TOKEN,
      http: { method: 'GET', path: '/v1/me', tag: 'access', summary: 'Get the caller’s identity, role and queues' },
      handler: unary(async (_, call) => {
        // Answer from local state if no leader responds. The web console can't start without this call, and operators
        // need the console most during an outage.
        await reads.pass(Math.min(GET_CALLER_WAIT_MS, leaderWaitMs(call.remainingMs))).catch(() => undefined);
        const { principal = '', token, needsToken } = callerOf(call) ?? {};
        return {
          access: accessModes.toWire[gate.mode],
          principal,
          methods: methodsFor(gate.mode === 'tokens' || needsToken ? token : undefined, modules.permissions()),
          token: token ? tokenToWire(token, wallMs()) : null,
        };
      }),
    },

    getAccessReport: {
      permission: { roles: OPERATE.roles, ...RELAYED },
      http: {
        method: 'GET',
        path: '/v1/access',
        tag: 'access',
        summary: 'List the callers that were refused, or would be if tokens were required',
      },
      handler: unary((_, call) => (isRelayed(call) ? ownReport(modules) : clusterReport(modules))),
    },

    setAccess: {
      permission: ADMIN,
      http: {
        method: 'PUT',
        path: '/v1/access',
        tag: 'access',
        summary: 'Set whether tokens are required',
        bodyRequired: true,
        problems: [409],
        example: { access: 'open' },
      },
      handler: unary((request, call) => setAccess(modules, accessModeFromWire(request), call)),
    },

    listAudit: {
      permission: READ,
      http: {
        method: 'GET',
        path: '/v1/audit',
        tag: 'access',
        summary: 'List audit events, newest first',
        inQuery: ['subject', 'target', 'principal', 'before', 'pageSize'],
        times: { since: time('Only audit events at or after this time') },
      },
      handler: unary((request, call) => listAudit(modules, request, call)),
    },
  });
}

async function change({ propose }: AccessRpcModules, command: Command, call: CallContext): Promise<void> {
  expectReply(
    await propose(command, { sheddable: false, timeoutMs: leaderWaitMs(call.remainingMs) }, call),
    'accessChanged',
  );
}

async function createToken(modules: AccessRpcModules, request: TokenRequest, call: CallContext) {
  const secret = newSecret();
  const token = { ...digestOf(secret), ...request };
  await change(modules, { type: 'createToken', token }, call);
  return { token: secret, id: token.tokenId };
}

async function bootstrapToken(modules: AccessRpcModules, proof: string, call: CallContext) {
  const { directory, coordinatorId, view, gate } = modules;
  const file = await stat(bootstrapFile(directory, proof)).catch(() => undefined);
  const caller = callerOf(call);
  if (caller === undefined || file === undefined || modules.wallMs() - file.mtimeMs > PROOF_LIFETIME_MS) {
    throw apiError('PROOF_MISSING', `The caller has not written to the data directory of ${coordinatorId}.`);
  }
  await modules.reads.pass(leaderWaitMs(call.remainingMs));
  if (gate.mode === 'tokens' && view.access.mode() === undefined) {
    throw apiError('GROUP_NOT_FOUNDED', 'The cluster has only just been founded: try again when all coordinators run.');
  }
  setCaller(call, { ...caller, principal: `user ${file.uid} on the host of ${coordinatorId}`, trusted: true });
  return createToken(modules, FIRST_ADMIN, call);
}

/**
 * Changes the access mode without locking anyone out. Before requiring tokens, checks that the coordinators can
 * authenticate each other, and creates an admin token if no valid one exists.
 */
async function setAccess(modules: AccessRpcModules, mode: AccessMode, call: CallContext) {
  if (mode === 'open' && modules.gate.alwaysRequiresTokens) {
    throw apiError(
      'TOKENS_REQUIRED',
      `${modules.coordinatorId} runs with --require-tokens: restart the coordinators without that flag first. For a local cluster, run synod dev --access open.`,
    );
  }
  let adminToken = '';
  if (mode === 'tokens') {
    const { obstacles } = await clusterReport(modules);
    if (obstacles.length > 0) {
      throw apiError(
        'PROCESSES_UNIDENTIFIED',
        `The coordinators would refuse each other: ${obstacles.join('; ')}. Restart them one at a time, with a certificate or the cluster key.`,
      );
    }
    await modules.reads.pass(leaderWaitMs(call.remainingMs));
    const hasAdmin = modules.view.access
      .tokens()
      .some((it) => it.role === 'admin' && tokenState(it, modules.wallMs()) === 'valid');
    if (!hasAdmin) adminToken = (await createToken(modules, FIRST_ADMIN, call)).token;
  }
  await change(modules, { type: 'setAccess', mode, unlessSet: false }, call);
  return { adminToken };
}
