// Original file: synod/v1/access_service.proto

export const TokenState = {
  TOKEN_STATE_UNSPECIFIED: 'TOKEN_STATE_UNSPECIFIED',
  TOKEN_STATE_VALID: 'TOKEN_STATE_VALID',
  TOKEN_STATE_EXPIRED: 'TOKEN_STATE_EXPIRED',
  TOKEN_STATE_REVOKED: 'TOKEN_STATE_REVOKED',
} as const;

export type TokenState =
  | 'TOKEN_STATE_UNSPECIFIED'
  | 0
  | 'TOKEN_STATE_VALID'
  | 1
  | 'TOKEN_STATE_EXPIRED'
  | 2
  | 'TOKEN_STATE_REVOKED'
  | 3

export type TokenState__Output = typeof TokenState[keyof typeof TokenState]
