import type { Safeguard } from '../../core/safeguard.js';
import { warnAs } from '../warning.js';

/**
 * Warns of a durable step that still ran when its handler succeeded. The job doesn't fail, because the loser of a
 * `Promise.race` outlives its handler too.
 */
export const unawaitedSteps: Safeguard = {
  attemptEnded({ durableRun, handlerName }, { outcome }) {
    const stepName = durableRun?.outlivingStepName;
    if (stepName === undefined || outcome !== 'ATTEMPT_STATE_SUCCEEDED') return undefined;
    warnAs(
      'unawaited-steps',
      'SYNOD_STEP_NOT_AWAITED',
      handlerName,
      `the handler ${handlerName} returned while its step "${stepName}" still ran, so no later step of that branch starts. Unless the step has lost a race, await it, and use Promise.all in place of forEach`,
    );
    return undefined;
  },
};
