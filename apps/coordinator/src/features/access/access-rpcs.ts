import { stat } from 'node:fs/promises';
import { accessModeFromWire, accessModes, createTokenFromWire, tokenIdFromWire, tokenToWire } from '@synod/contracts';
import type { TokenRequest } from '@synod/contracts';
import { tokenState } from '@synod/jobs';
import type { AccessMode, Command } from '@synod/jobs';
import { bootstrapFile, failedPrecondition, rpcError, unary, unavailable } from '@synod/rpc';
import type { CallContext, Handlers } from '@synod/rpc';
import type { services } from '@synod/wire';
import { clusterReport, ownReport } from './access-report.js';
import type { AccessReportModules } from './access-report.js';
import { callerOf, setCaller } from '../../api/access/caller.js';
import { methodsFor } from '../../api/access/permissions.js';
import { digestOf, newSecret } from '../../api/access/token-secrets.js';
import { isRelayed } from '../../api/relayed.js';
import { listAudit } from './list-audit.js';
import { expectReply, patienceMs } from '../../api/rpc-context.js';
import type { RpcContext } from '../../api/rpc-context.js';

export interface AccessServiceModules extends RpcContext, AccessReportModules {
  readonly directory: string;
  readonly wallMs: () => number;
}

const FIRST_ADMIN: TokenRequest = { name: 'bootstrap', role: 'admin', queues: [], expiresAtMs: undefined };
/** A killed command leaves its file behind, which must not count for ever. */
const PROOF_LIFETIME_MS = 120_000;

const CALLER_PATIENCE_MS = 1_000;

export function accessServiceHandlers(modules: AccessServiceModules): Handlers<(typeof services)['AccessService']> {
  const { view, reads, gate, wallMs } = modules;
  return {
    createToken: unary((request, call) => createToken(modules, createTokenFromWire(request, wallMs()), call)),
    bootstrapToken: unary(({ proof }, call) => bootstrapToken(modules, proof, call)),
    listTokens: unary(async (_, call) => {
      await reads.pass(patienceMs(call.remainingMs));
      return { tokens: view.access.tokens().map((token) => tokenToWire(token, wallMs())) };
    }),
    revokeToken: unary(async (request, call) => {
      await change(modules, { type: 'revokeToken', tokenId: tokenIdFromWire(request) }, call);
      return {};
    }),
    getCaller: unary(async (_, call) => {
      // Also without a leader: the console asks this first, and is needed most then.
      await reads.pass(Math.min(CALLER_PATIENCE_MS, patienceMs(call.remainingMs))).catch(() => undefined);
      const { principal = '', token } = callerOf(call) ?? {};
      return {
        access: accessModes.toWire[gate.mode],
        principal,
        methods: methodsFor(gate.mode === 'tokens' ? token : undefined),
        token: token ? tokenToWire(token, wallMs()) : null,
      };
    }),
    getAccessReport: unary((_, call) => (isRelayed(call) ? ownReport(modules) : clusterReport(modules))),
    setAccess: unary((request, call) => setAccess(modules, accessModeFromWire(request), call)),
    listAudit: unary((request, call) => listAudit(modules, request, call)),
  };
}

async function change({ propose }: AccessServiceModules, command: Command, call: CallContext): Promise<void> {
  expectReply(
    await propose(command, { sheddable: false, timeoutMs: patienceMs(call.remainingMs) }, call),
    'accessChanged',
  );
}

async function createToken(modules: AccessServiceModules, request: TokenRequest, call: CallContext) {
  const secret = newSecret();
  const token = { ...digestOf(secret), ...request };
  await change(modules, { type: 'createToken', token }, call);
  return { token: secret, id: token.tokenId };
}

async function bootstrapToken(modules: AccessServiceModules, proof: string, call: CallContext) {
  const { directory, coordinatorId, view, gate } = modules;
  const file = await stat(bootstrapFile(directory, proof)).catch(() => undefined);
  const caller = callerOf(call);
  if (caller === undefined || file === undefined || modules.wallMs() - file.mtimeMs > PROOF_LIFETIME_MS) {
    throw rpcError(
      'PERMISSION_DENIED',
      'PROOF_MISSING',
      `The caller has not written to the data directory of ${coordinatorId}.`,
    );
  }
  await modules.reads.pass(patienceMs(call.remainingMs));
  if (gate.mode === 'tokens' && view.access.mode() === undefined) {
    throw unavailable(
      'GROUP_NOT_FOUNDED',
      'The cluster has only just been founded: try again when all coordinators run.',
    );
  }
  setCaller(call, { ...caller, principal: `user ${file.uid} on the host of ${coordinatorId}`, trusted: true });
  return createToken(modules, FIRST_ADMIN, call);
}

/** Neither the coordinators nor the last admin are locked out by it. */
async function setAccess(modules: AccessServiceModules, mode: AccessMode, call: CallContext) {
  let adminToken = '';
  if (mode === 'tokens') {
    const { obstacles } = await clusterReport(modules);
    if (obstacles.length > 0) {
      throw failedPrecondition(
        'PROCESSES_UNIDENTIFIED',
        `The coordinators would refuse each other: ${obstacles.join('; ')}. Restart them with either, one after the other.`,
      );
    }
    await modules.reads.pass(patienceMs(call.remainingMs));
    const hasAdmin = modules.view.access
      .tokens()
      .some((it) => it.role === 'admin' && tokenState(it, modules.wallMs()) === 'valid');
    if (!hasAdmin) adminToken = (await createToken(modules, FIRST_ADMIN, call)).token;
  }
  await change(modules, { type: 'setAccess', mode, unlessSet: false }, call);
  return { adminToken };
}
