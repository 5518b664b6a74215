/** What the cluster and its agents show in place of a secret. */
export const SECRET_MASK = '[synod:secret]';
