import type { Base64 } from '../jobs/job.js';

/** The text that replaces a secret value when a job is shown to users. */
export const SECRET_MASK = '[synod:secret]';
export const SECRET_MASK_BASE64: Base64 = 'W3N5bm9kOnNlY3JldF0=';
