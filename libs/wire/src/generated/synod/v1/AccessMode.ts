// Original file: synod/v1/access_service.proto

export const AccessMode = {
  ACCESS_MODE_UNSPECIFIED: 'ACCESS_MODE_UNSPECIFIED',
  ACCESS_MODE_OPEN: 'ACCESS_MODE_OPEN',
  ACCESS_MODE_TOKENS: 'ACCESS_MODE_TOKENS',
} as const;

export type AccessMode =
  | 'ACCESS_MODE_UNSPECIFIED'
  | 0
  | 'ACCESS_MODE_OPEN'
  | 1
  | 'ACCESS_MODE_TOKENS'
  | 2

export type AccessMode__Output = typeof AccessMode[keyof typeof AccessMode]
