import type { Logger } from '@synod/base';

/**
 * A coordinator survives a bug in one of its components, but a simulation is meant to find that bug. This returns a
 * logger that calls `fail` when a component is reported as degraded.
 */
export function failingOnDegradation(logger: Logger, fail: (reason: string) => void): Logger {
  return {
    debug: (fields, message) => logger.debug(fields, message),
    info: (fields, message) => logger.info(fields, message),
    warn: (fields, message) => logger.warn(fields, message),
    error: (fields, message) => {
      logger.error(fields, message);
      const { component, error } = fields;
      if (typeof component === 'string')
        fail(`${component} is degraded: ${error instanceof Error ? error.stack : message}`);
    },
    child: (fields) => failingOnDegradation(logger.child(fields), fail),
  };
}
