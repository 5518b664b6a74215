import type { CommandEnvelope } from '../../model/commands/commands.js';
import type { JobsState } from '../../model/jobs-state.js';
import { VALUE_RETENTION_LEVEL } from '../../model/records/feature-levels.js';
import { MAX_AGING_STEP_MS } from '../../model/records/values/value-store.js';

/**
 * Returns a command's time by the values' clock. That clock stands still after a restore from a backup, so this adds
 * the step that the release will count. What starts during the hold thus doesn't expire early.
 */
export function valueTimeOf({ timeMs, valueTimeMs, featureLevel }: JobsState, { stampMs }: CommandEnvelope): number {
  const stepMs = Math.max(0, stampMs - timeMs);
  return featureLevel >= VALUE_RETENTION_LEVEL && stepMs > MAX_AGING_STEP_MS ? valueTimeMs : valueTimeMs + stepMs;
}
