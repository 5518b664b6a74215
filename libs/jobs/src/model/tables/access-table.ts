import { accessMode, tokenRecord } from '../records/cluster/tokens.js';
import type { AccessMode, TokenRecord } from '../records/cluster/tokens.js';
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

/** Holds all access tokens, and the access mode that says whether requests need a token. */
export class AccessTable {
  private setting: ValueEntry<AccessMode> | undefined = undefined;
  private readonly byId = new Map<string, ValueEntry<TokenRecord>>();

  constructor(
    private readonly modeRows: RowTable<ValueEntry<AccessMode>>,
    private readonly tokenRows: RowTable<ValueEntry<TokenRecord>>,
  ) {}

  /** The access mode, which says whether requests need an access token. Undefined if it was never set. */
  get mode(): AccessMode | undefined {
    return this.setting?.value;
  }

  get tokenCount(): number {
    return this.byId.size;
  }

  setMode(mode: AccessMode): void {
    if (this.setting !== undefined) this.modeRows.remove(this.setting);
    this.setting = new ValueEntry(mode);
    this.modeRows.add(this.setting);
  }

  token(tokenId: string): TokenRecord | undefined {
    return this.byId.get(tokenId)?.value;
  }

  /** Returns all tokens, oldest first. */
  tokens(): readonly TokenRecord[] {
    const tokens = [...this.byId.values()].map(({ value }) => value);
    return tokens.sort(
      (left, right) => left.createdAtMs - right.createdAtMs || compareText(left.tokenId, right.tokenId),
    );
  }

  setToken(token: TokenRecord): void {
    this.dropToken(token.tokenId);
    const entry = new ValueEntry(token);
    this.byId.set(token.tokenId, entry);
    this.tokenRows.add(entry);
  }

  dropToken(tokenId: string): void {
    const known = this.byId.get(tokenId);
    if (known !== undefined) this.tokenRows.remove(known);
    this.byId.delete(tokenId);
  }

  /** Restores the access mode from a checkpoint. Returns undefined if the mode was already restored. */
  restoreMode(mode: AccessMode): ValueEntry<AccessMode> | undefined {
    return this.setting === undefined ? (this.setting = new ValueEntry(mode)) : undefined;
  }

  /** Restores a token from a checkpoint. Returns undefined if the token already exists. */
  restoreToken(token: TokenRecord): ValueEntry<TokenRecord> | undefined {
    if (this.byId.has(token.tokenId)) return undefined;
    const entry = new ValueEntry(token);
    this.byId.set(token.tokenId, entry);
    return entry;
  }
}
