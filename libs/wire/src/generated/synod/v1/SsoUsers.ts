// Original file: synod/v1/sso_service.proto

export const SsoUsers = {
  SSO_USERS_UNSPECIFIED: 'SSO_USERS_UNSPECIFIED',
  SSO_USERS_PEOPLE: 'SSO_USERS_PEOPLE',
  SSO_USERS_PROGRAMS: 'SSO_USERS_PROGRAMS',
} as const;

export type SsoUsers =
  | 'SSO_USERS_UNSPECIFIED'
  | 0
  | 'SSO_USERS_PEOPLE'
  | 1
  | 'SSO_USERS_PROGRAMS'
  | 2

export type SsoUsers__Output = typeof SsoUsers[keyof typeof SsoUsers]
