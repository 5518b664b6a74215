import { ssoSettings } from '../records/cluster/sso.js';
import type { SsoSettings } from '../records/cluster/sso.js';
import { accessMode, tokenRecord, userKeyOf } from '../records/cluster/tokens.js';
import type { AccessMode, SignIn, TokenRecord } from '../records/cluster/tokens.js';
import { compareText } from '../../collections/compare.js';
import { Row } from '../rows/rows.js';
import type { RowKind, RowTable } from '../rows/rows.js';

export class ValueEntry<Value> extends Row {
  constructor(readonly value: Value) {
    super();
  }
}

export const ACCESS_ROWS: RowKind<ValueEntry<AccessMode>, AccessMode> = {
  letter: 'x',
  shape: accessMode,
  valueOf: (entry) => entry.value,
  rowsPerPage: 1,
};

export const TOKEN_ROWS: RowKind<ValueEntry<TokenRecord>, TokenRecord> = {
  letter: 'y',
  shape: tokenRecord,
  valueOf: (entry) => entry.value,
  rowsPerPage: 16,
};

export const SSO_ROWS: RowKind<ValueEntry<SsoSettings>, SsoSettings> = {
  letter: 'xs',
  shape: ssoSettings,
  valueOf: (entry) => entry.value,
  rowsPerPage: 1,
};

const NO_SSO: SsoSettings = { providers: [], lastRuleId: 0 };

/** Holds the access mode, the settings of single sign-on, and all tokens. Sessions are tokens in a pool of their own. */
export class AccessTable {
  private setting: ValueEntry<AccessMode> | undefined = undefined;
  private readonly byId = new Map<string, ValueEntry<TokenRecord>>();
  private ssoEntry: ValueEntry<SsoSettings> | undefined = undefined;
  private readonly sessionIdsByUser = new Map<string, Set<string>>();
  private storedSessions = 0;

  constructor(
    private readonly modeRows: RowTable<ValueEntry<AccessMode>>,
    private readonly tokenRows: RowTable<ValueEntry<TokenRecord>>,
    private readonly ssoRows: RowTable<ValueEntry<SsoSettings>>,
  ) {}

  /** The access mode, which says whether requests need an access token. Undefined if it was never set. */
  get mode(): AccessMode | undefined {
    return this.setting?.value;
  }

  /** The number of tokens that are not sessions. */
  get tokenCount(): number {
    return this.byId.size - this.storedSessions;
  }

  get sessionCount(): number {
    return this.storedSessions;
  }

  get sso(): SsoSettings {
    return this.ssoEntry?.value ?? NO_SSO;
  }

  setSso(settings: SsoSettings): void {
    if (this.ssoEntry !== undefined) this.ssoRows.remove(this.ssoEntry);
    this.ssoEntry = new ValueEntry(settings);
    this.ssoRows.add(this.ssoEntry);
  }

  setMode(mode: AccessMode): void {
    if (this.setting !== undefined) this.modeRows.remove(this.setting);
    this.setting = new ValueEntry(mode);
    this.modeRows.add(this.setting);
  }

  token(tokenId: string): TokenRecord | undefined {
    return this.byId.get(tokenId)?.value;
  }

  /** Returns the tokens that are not sessions, oldest first. */
  tokens(): readonly TokenRecord[] {
    return this.all()
      .filter(({ signIn }) => signIn === undefined)
      .sort(byAge);
  }

  /** Returns all sessions, in an order that differs between replicas. */
  sessions(): TokenRecord[] {
    return this.all().filter(({ signIn }) => signIn !== undefined);
  }

  /** Returns the sessions of one person or program, in an order that differs between replicas. */
  sessionsOf(signIn: SignIn): TokenRecord[] {
    return [...(this.sessionIdsByUser.get(userKeyOf(signIn)) ?? [])].flatMap((tokenId) => this.token(tokenId) ?? []);
  }

  setToken(token: TokenRecord): void {
    this.dropToken(token.tokenId);
    this.tokenRows.add(this.file(token));
  }

  dropToken(tokenId: string): void {
    const known = this.byId.get(tokenId);
    if (known === undefined) return;
    this.tokenRows.remove(known);
    this.byId.delete(tokenId);
    const { signIn } = known.value;
    if (signIn === undefined) return;
    const sessionIds = this.sessionIdsByUser.get(userKeyOf(signIn));
    sessionIds?.delete(tokenId);
    if (sessionIds?.size === 0) this.sessionIdsByUser.delete(userKeyOf(signIn));
    this.storedSessions -= 1;
  }

  /** Restores the access mode from a checkpoint. Returns undefined if the mode was already restored. */
  restoreMode(mode: AccessMode): ValueEntry<AccessMode> | undefined {
    return this.setting === undefined ? (this.setting = new ValueEntry(mode)) : undefined;
  }

  /** Restores a token from a checkpoint. Returns undefined if the token already exists. */
  restoreToken(token: TokenRecord): ValueEntry<TokenRecord> | undefined {
    return this.byId.has(token.tokenId) ? undefined : this.file(token);
  }

  /** Restores the settings of single sign-on from a checkpoint. Returns undefined if they were already restored. */
  restoreSso(settings: SsoSettings): ValueEntry<SsoSettings> | undefined {
    return this.ssoEntry === undefined ? (this.ssoEntry = new ValueEntry(settings)) : undefined;
  }

  private all(): TokenRecord[] {
    return Array.from(this.byId.values(), ({ value }) => value);
  }

  private file(token: TokenRecord): ValueEntry<TokenRecord> {
    const entry = new ValueEntry(token);
    this.byId.set(token.tokenId, entry);
    if (token.signIn !== undefined) {
      const key = userKeyOf(token.signIn);
      this.sessionIdsByUser.set(key, (this.sessionIdsByUser.get(key) ?? new Set<string>()).add(token.tokenId));
      this.storedSessions += 1;
    }
    return entry;
  }
}

/** Sorts the oldest token first. */
export function byAge(left: TokenRecord, right: TokenRecord): number {
  return left.createdAtMs - right.createdAtMs || compareText(left.tokenId, right.tokenId);
}
