import type { LimitSettings, RateLimit } from '../api/types.js';
import { durationField, parseDuration } from '../text/durations.js';

/** The settings that queues and named limits have in common. */
export type Limits = Omit<LimitSettings, 'queues'>;

type RateForm = ReturnType<typeof rateForm>;
export type LimitsForm = ReturnType<typeof limitsForm>;

/** Formats a number for a form field. Zero or undefined gives an empty string. */
export function numberField(value: number | undefined): string {
  return value ? String(value) : '';
}

export function rateForm(rate: RateLimit | undefined) {
  return {
    tokens: numberField(rate?.tokens),
    per: durationField(rate?.perMs) || '1m',
    burst: rate?.burst === rate?.tokens ? '' : numberField(rate?.burst),
  };
}

/**
 * Returns the rate that the form describes. A fixed window stays unless the form gives a burst, which excludes it.
 * @throws Error if the period is invalid. Its message names `periodLabel`.
 */
export function editedRate(before: RateLimit | undefined, { tokens, per, burst }: RateForm, periodLabel: string) {
  if (tokens === '') return undefined;
  const fixedWindow = before?.fixedWindow && burst === '';
  const perMs = parseDuration(per, periodLabel);
  return { tokens: Number(tokens), perMs, burst: Number(burst), ...(fixedWindow && { fixedWindow }) };
}

export function limitsForm(limits: Limits | undefined) {
  const keyRate = rateForm(limits?.ratePerKey);
  return {
    maxRunning: numberField(limits?.maxRunning),
    perKey: numberField(limits?.maxRunningPerKey),
    ...rateForm(limits?.rate),
    keyTokens: keyRate.tokens,
    keyPer: keyRate.per,
    keyBurst: keyRate.burst,
  };
}

/** Returns the limits that the form describes. @throws Error if a period is invalid. */
export function editedLimits(before: Limits | undefined, form: LimitsForm) {
  const keyRate = { tokens: form.keyTokens, per: form.keyPer, burst: form.keyBurst };
  return {
    maxRunning: Number(form.maxRunning),
    maxRunningPerKey: Number(form.perKey),
    rate: editedRate(before?.rate, form, 'In'),
    ratePerKey: editedRate(before?.ratePerKey, keyRate, 'Period by key'),
  };
}
