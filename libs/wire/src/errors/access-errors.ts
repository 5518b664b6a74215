import type { ErrorDeclarations } from './declaration.js';

/** Errors about tokens, certificates and roles. */
export const ACCESS_ERRORS = {
  TOKEN_MISSING: {
    status: 'UNAUTHENTICATED',
    retry: 'no',
    meaning: 'The cluster needs a [token](../operating/access.md), and the request has none.',
    action:
      'Provide one with `synod login`, `SYNOD_TOKEN` or the header `Authorization: Bearer`. For a local cluster, `synod token print` prints it.',
  },
  TOKEN_INVALID: {
    status: 'UNAUTHENTICATED',
    retry: 'no',
    meaning: "The cluster doesn't know the token, or the request had no valid token when it was applied.",
    action: 'Check that the token is complete and belongs to this cluster, or ask an admin for another.',
  },
  TOKEN_EXPIRED: {
    status: 'UNAUTHENTICATED',
    retry: 'no',
    meaning: 'The token or the session has expired.',
    action: 'Sign in again, or ask an admin for another token.',
  },
  TOKEN_REVOKED: {
    status: 'UNAUTHENTICATED',
    retry: 'no',
    meaning: 'The token or the session was revoked.',
    action: 'Sign in again, or ask an admin for another token.',
  },
  TOKEN_UNKNOWN: {
    status: 'NOT_FOUND',
    retry: 'no',
    meaning: "The request is about a token that doesn't exist.",
    action: '`synod token list` shows the tokens.',
  },
  TOO_MANY_TOKENS: {
    status: 'RESOURCE_EXHAUSTED',
    retry: 'no',
    meaning: 'The cluster has as many valid tokens as it can keep.',
    action: 'Revoke some.',
  },
  WRONG_ROLE: {
    status: 'PERMISSION_DENIED',
    retry: 'no',
    meaning: "The caller's role doesn't allow this.",
    action: 'Use a token or a certificate with a role that the message names.',
  },
  WRONG_QUEUE: {
    status: 'PERMISSION_DENIED',
    retry: 'no',
    meaning: 'The token is limited to some queues, and the request concerns another queue, or all of them.',
    action: "`synod whoami` shows the token's queues. Use a token that covers the request.",
  },
  OTHER_NAME: {
    status: 'PERMISSION_DENIED',
    retry: 'no',
    meaning: "The caller uses a name or a worker id that its certificate or token doesn't allow.",
    action: 'Use the name that the credential was issued for, or choose another worker id.',
  },
  UNIDENTIFIED: {
    status: 'UNAUTHENTICATED',
    retry: 'no',
    meaning: "This call is for the cluster's own processes, and the caller has not shown that it is one.",
    action:
      'Give it a certificate that names it, or the cluster key. A handler worker may use a token with the role `worker`.',
  },
  CERTIFICATE_NEEDED: {
    status: 'PERMISSION_DENIED',
    retry: 'no',
    meaning: "The cluster doesn't use tokens, so the caller needs a client certificate.",
    action: 'Connect again with a certificate. For gRPC, use the address of `--listen`.',
  },
  PROCESSES_UNIDENTIFIED: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "Tokens can't be required yet, because the coordinators would then refuse each other.",
    action: 'Restart them one at a time, with a certificate or the cluster key.',
  },
  TOKENS_REQUIRED: {
    status: 'FAILED_PRECONDITION',
    retry: 'no',
    meaning: "The cluster can't be opened, because the coordinator runs with `--require-tokens`.",
    action: 'Restart the coordinators without that flag. For a local cluster, run `synod dev --access open`.',
  },
  PROOF_MISSING: {
    status: 'PERMISSION_DENIED',
    otherStatuses: { UNAVAILABLE: 'the TypeScript library still has other coordinators to ask' },
    retry: 'no',
    meaning:
      "The caller wants a first admin token, and has not proved that it can write to this coordinator's data directory.",
    action: "Run `synod token bootstrap` on a coordinator's host, with that coordinator's directory and address.",
  },
  UNDECLARED: {
    status: 'PERMISSION_DENIED',
    retry: 'no',
    meaning: 'The method declares no permission, so every call is denied. This is a bug in Synod.',
    action: 'Report it.',
  },
} as const satisfies ErrorDeclarations;
