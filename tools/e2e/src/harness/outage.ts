/** The longest outage that may be configured. A longer outage would bring a test too close to jest's timeout. */
const MAX_SECONDS = 300;

/**
 * How long a test's outage lasts. The default is short. Set `SYNOD_E2E_OUTAGE_SECONDS`, for example to 60, for a
 * full-length run.
 */
export function outageMs(defaultSeconds: number): number {
  const given = process.env['SYNOD_E2E_OUTAGE_SECONDS'];
  const seconds = given === undefined || given === '' ? defaultSeconds : Number(given);
  if (!Number.isFinite(seconds) || seconds < defaultSeconds || seconds > MAX_SECONDS) {
    throw new Error(
      `SYNOD_E2E_OUTAGE_SECONDS is a number of seconds from ${String(defaultSeconds)} to ${String(MAX_SECONDS)}, not ${String(given)}`,
    );
  }
  return seconds * 1_000;
}
