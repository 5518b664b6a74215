import { tokenState } from '@synod/jobs';
import type { AccessMode, AuditRecord, AuditSubject, NewToken, TokenRecord } from '@synod/jobs';
import { TOKEN_MAX_QUEUES, TOKEN_TTL_MAX_MS, ENUM_NAMES, writeAccessToken } from '@synod/wire';
import type {
  WireAccessTokenInput,
  WireAuditRecordInput,
  WireCreateTokenRequest,
  WireListAuditRequest,
  WireSetAccessRequest,
} from '@synod/wire';
import { enumCodec } from '../enums.js';
import { queueSettingsToWire } from '../jobs/queues.js';
import { QUEUE_RULE } from '../validation/rules.js';
import type { TimingFields } from '../schedules/schedule-timing.js';
import { scheduleSpecToWire } from '../schedules/schedules.js';
import { Violations } from '../validation/violations.js';

// Validates AccessService requests and converts its responses. Each `…FromWire` function throws `invalidRequest` with
// all violations.

export const accessModes = enumCodec(ENUM_NAMES.AccessMode);
export const tokenRoles = enumCodec(ENUM_NAMES.TokenRole);
const auditSubjects = enumCodec(ENUM_NAMES.AuditSubject);

const NAME_RULE = { maxCharacters: 64, pattern: /^[\w.@-]+$/, form: 'ASCII letters, digits and . _ @ -' };
const ID_RULE = {
  maxCharacters: 256,
  required: true,
  pattern: /^[0-9a-f]{1,32}$/,
  form: 'the id of a token, as `synod token list` shows it',
};

/**
 * The properties that a caller requests for a new access token. The token's id and the hash of its secret are added
 * later.
 */
export type TokenRequest = Omit<NewToken, 'tokenId' | 'hash'>;

export function createTokenFromWire(request: WireCreateTokenRequest, nowMs: number): TokenRequest {
  const violations = new Violations();
  const { role, queues } = readGrant(request, '', violations);
  const name = violations.text('', 'name', request.name, NAME_RULE);
  const ttlMs = violations.integer('', 'ttl_ms', Number(request.ttlMs), {
    min: 1_000,
    max: TOKEN_TTL_MAX_MS,
    fallback: 0,
  });
  violations.throwIfAny();
  return {
    role,
    name: name || role,
    queues,
    expiresAtMs: ttlMs === 0 ? undefined : nowMs + ttlMs,
  };
}

/** Reads the role and the queues of a token, or of a rule that gives out tokens. */
export function readGrant(
  wire: Pick<WireCreateTokenRequest, 'role' | 'queues'>,
  prefix: string,
  violations: Violations,
): Pick<NewToken, 'role' | 'queues'> {
  const role = tokenRoles.fromWire(wire.role);
  if (role === undefined)
    violations.add(prefix, 'role', `must be one of ${Object.keys(ENUM_NAMES.TokenRole).join(', ')}`);
  const queues = [...new Set(wire.queues)].map((it) =>
    violations.text(prefix, 'queues', it, { ...QUEUE_RULE, required: true }),
  );
  if (queues.length > TOKEN_MAX_QUEUES) violations.add(prefix, 'queues', `may be ${TOKEN_MAX_QUEUES} at most`);
  if (queues.length > 0 && role === 'admin')
    violations.add(prefix, 'queues', 'cannot restrict an admin, who can create tokens: use the role operator');
  return { role: role ?? 'reader', queues };
}

/**
 * Validates a token id. A secret passed by mistake in place of the id is rejected here, so it never reaches the log.
 */
export function tokenIdFromWire({ id }: { readonly id: string }): string {
  const violations = new Violations();
  violations.text('', 'id', id, ID_RULE);
  violations.throwIfAny();
  return id;
}

export function accessModeFromWire({ access }: WireSetAccessRequest): AccessMode {
  const violations = new Violations();
  const mode = accessModes.fromWire(access);
  if (mode === undefined) violations.add('', 'access', 'must be open or tokens');
  violations.throwIfAny();
  return mode as AccessMode;
}

export function tokenToWire(token: TokenRecord, nowMs: number): WireAccessTokenInput {
  const { provider, subject } = token.signIn ?? {};
  return writeAccessToken({ ...token, id: token.tokenId, state: tokenState(token, nowMs), provider, subject });
}

/** A filter for audit events. An empty or undefined field matches every event. */
export interface AuditQuery {
  readonly sinceMs: number;
  readonly subject: AuditSubject | undefined;
  readonly target: string;
  readonly principal: string;
  readonly before: number;
  readonly limit: number;
}

export function listAuditFromWire(request: WireListAuditRequest): AuditQuery {
  const violations = new Violations();
  const query = {
    sinceMs: violations.unsigned('', 'since_ms', request.sinceMs),
    subject: auditSubjects.fromWire(request.subject),
    target: violations.text('', 'target', request.target, { maxCharacters: 256 }),
    principal: violations.text('', 'principal', request.principal, { maxCharacters: 256 }),
    before: violations.unsigned('', 'before', request.before) || Infinity,
    limit: violations.integer('', 'page_size', request.pageSize, { min: 1, max: 1_000, fallback: 100 }),
  };
  violations.throwIfAny();
  return query;
}

export function auditRecordToWire(
  { subject, formerSchedule, formerQueue, queue: _queue, ...record }: AuditRecord,
  timingOf: (text: string) => TimingFields | undefined,
): WireAuditRecordInput {
  return {
    ...record,
    subject: auditSubjects.toWire[subject],
    formerSchedule: formerSchedule ? scheduleSpecToWire(formerSchedule, timingOf(formerSchedule.timing)) : null,
    formerQueue: formerQueue ? queueSettingsToWire(formerQueue) : null,
  };
}
