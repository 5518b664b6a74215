/** The `--force` flag of `job cancel` and `bulk cancel`. */
export const FORCE_CANCEL = ['--force', "don't wait for a handler's clean-up or a grace period"] as const;
