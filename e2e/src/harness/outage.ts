/** A longer outage would leave a test too little of jest's time limit. */
const MAX_SECONDS = 300;

/**
 * How long an outage of a test lasts: short by default, and as long as `SYNOD_E2E_OUTAGE_SECONDS` says for a run at full length (`60`).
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
