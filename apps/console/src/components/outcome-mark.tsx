import { phaseText } from '@synod/wire/display';
import { Icon, type IconName } from './icon.js';
import { toneOf, type Tone } from './tones.js';

const TONE_ICONS: Readonly<Record<Tone, IconName>> = {
  good: 'check',
  bad: 'cross',
  busy: 'spinner',
  warn: 'alert',
  stale: 'unequal',
  idle: 'dots',
};

const CLOCK_STATES = new Set([
  'awaitsApproval',
  'awaitsCall',
  'awaitsMessage',
  'awaitsRetry',
  'awaitsRun',
  'awaitsStore',
  'awaitsTurn',
  'polling',
  'selecting',
  'sleeping',
  'started',
]);

/** The icon that distinguishes a state without its colour. */
export function iconOf(state: string | undefined): IconName {
  if (CLOCK_STATES.has(state ?? '')) return 'clock';
  if (state === 'unknown') return 'question';
  if (state === 'skipped') return 'skip';
  return state === 'cancelled' ? 'dash' : TONE_ICONS[toneOf(state)];
}

interface Props {
  readonly state: string | undefined;
  /** The tooltip and accessible name, which should include the state. Defaults to the state. */
  readonly label?: string;
}

/** A small square that shows a state by colour, icon and name. The CSS variable `--mark` sets its size. */
export function OutcomeMark({ state = 'unknown', label = phaseText(state) }: Props) {
  return (
    <span class={`outcome-mark ${toneOf(state)}`} role="img" aria-label={label} title={label}>
      <Icon name={iconOf(state)} />
    </span>
  );
}
