/** The worker without the feature `journals`. */
export const OLD_HANDLER_WORKER = 'h-old';

const FEATURES: Readonly<Record<string, readonly string[]>> = {
  h1: ['journals', 'journalsV2', 'journalsV3'],
  h2: ['journals', 'journalsV2', 'journalsV3'],
  h3: ['journals'],
  [OLD_HANDLER_WORKER]: [],
};

/** The ids of the workers that run handlers. */
export const HANDLER_WORKERS = Object.keys(FEATURES);

export function featuresOf(workerId: string): readonly string[] {
  return FEATURES[workerId] ?? [];
}
