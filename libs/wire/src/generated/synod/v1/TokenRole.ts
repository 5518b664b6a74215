// Original file: synod/v1/access_service.proto

export const TokenRole = {
  TOKEN_ROLE_UNSPECIFIED: 'TOKEN_ROLE_UNSPECIFIED',
  TOKEN_ROLE_READER: 'TOKEN_ROLE_READER',
  TOKEN_ROLE_SUBMITTER: 'TOKEN_ROLE_SUBMITTER',
  TOKEN_ROLE_WORKER: 'TOKEN_ROLE_WORKER',
  TOKEN_ROLE_OPERATOR: 'TOKEN_ROLE_OPERATOR',
  TOKEN_ROLE_ADMIN: 'TOKEN_ROLE_ADMIN',
} as const;

export type TokenRole =
  | 'TOKEN_ROLE_UNSPECIFIED'
  | 0
  | 'TOKEN_ROLE_READER'
  | 1
  | 'TOKEN_ROLE_SUBMITTER'
  | 2
  | 'TOKEN_ROLE_WORKER'
  | 3
  | 'TOKEN_ROLE_OPERATOR'
  | 4
  | 'TOKEN_ROLE_ADMIN'
  | 5

export type TokenRole__Output = typeof TokenRole[keyof typeof TokenRole]
