/** The text with which a backup file begins. Both texts have the same length. */
export const BACKUP_MAGIC = { plain: 'synodBK1', encrypted: 'synodBE1' } as const;
