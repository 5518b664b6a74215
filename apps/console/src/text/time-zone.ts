import { computed, signal } from '@preact/signals';

export function ownZone(): string {
  return new Intl.DateTimeFormat().resolvedOptions().timeZone;
}

/** The time zone that the user chose, or undefined to follow the browser. */
export const chosenZone = signal<string | undefined>(undefined);

/** The IANA time zone in which every page shows and reads times. */
export const timeZone = computed(() => chosenZone.value ?? ownZone());

export function isTimeZone(name: string): boolean {
  try {
    new Intl.DateTimeFormat('en', { timeZone: name });
    return true;
  } catch {
    return false;
  }
}

const offsetFormat = computed(
  () => new Intl.DateTimeFormat('en', { timeZone: timeZone.value, timeZoneName: 'longOffset' }),
);

/** How far the clocks of the page's time zone are ahead of UTC at a given time. NaN if the time is invalid. */
export function offsetMsAt(timeMs: number): number {
  if (Number.isNaN(new Date(timeMs).getTime())) return NaN;
  const [, sign, hours = 0, minutes = 0] = /GMT([+−-])(\d+):(\d+)/.exec(offsetFormat.value.format(timeMs)) ?? [];
  return (sign === '+' ? 1 : -1) * (Number(hours) * 60 + Number(minutes)) * 60_000;
}
