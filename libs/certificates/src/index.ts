export { createAuthority, issueCertificate, signCertificate } from './authority.js';
export type { Certificate, CertificateRequest } from './authority.js';
