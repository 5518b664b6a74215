import type { Logger } from '@synod/base';
import { allowLogConversion, hasLogSegments } from '@synod/storage';
import type { Kernel } from '../../kernel.js';
import { logOf, SEGMENTS_LEVEL } from '../data-directory.js';

/**
 * Lets the next start convert a log in LMDB to segments, as soon as the cluster has reached a feature level that no
 * earlier version supports. Until then, an upgrade can be rolled back, so the log has to keep its format.
 */
export function convertLogAfterUpgrade(
  kernel: Pick<Kernel, 'view' | 'onApplied' | 'onReplaced'>,
  directory: string,
  logger: Logger,
): void {
  if (hasLogSegments(logOf(directory))) return;
  let isDone = false;
  const check = (): void => {
    if (isDone || kernel.view.featureLevel < SEGMENTS_LEVEL) return;
    isDone = true;
    try {
      allowLogConversion(logOf(directory));
      logger.info({}, 'the next start converts the log to segments, which are faster');
    } catch (error) {
      logger.warn({ error }, 'the log could not be marked for its conversion to segments: the next start tries again');
    }
  };
  kernel.onApplied(check);
  kernel.onReplaced(check);
}
