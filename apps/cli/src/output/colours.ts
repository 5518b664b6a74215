import type { CliIo, Sink } from '../io/io.js';
import { withOwnCodes } from '../text/printable.js';

export type Colour = 'red' | 'green' | 'yellow' | 'blue' | 'dim' | 'bold';

const CODES: Readonly<Record<Colour, readonly [number, number]>> = {
  red: [31, 39],
  green: [32, 39],
  yellow: [33, 39],
  blue: [34, 39],
  dim: [2, 22],
  bold: [1, 22],
};

export type Paint = (colour: Colour, text: string) => string;

/**
 * Returns a function that colours text. It leaves text plain if the sink isn't a terminal, NO_COLOR is set, or TERM is
 * `dumb`. Coloured text carries marks until it is printed, so measure or cut a text before you colour it.
 */
export function painter(sink: Sink, env: CliIo['env']): Paint {
  const plain = sink.isTTY !== true || (env['NO_COLOR'] ?? '') !== '' || env['TERM'] === 'dumb';
  if (plain) return (_colour, text) => text;
  return (colour, text) => {
    const [on, off] = CODES[colour];
    return withOwnCodes(`\u001b[${on}m`) + text + withOwnCodes(`\u001b[${off}m`);
  };
}

const STATE_COLOURS: Readonly<Record<string, Colour>> = {
  succeeded: 'green',
  online: 'green',
  leader: 'green',
  running: 'blue',
  assigned: 'blue',
  starting: 'blue',
  failed: 'red',
  timedOut: 'red',
  lost: 'red',
  unreachable: 'red',
  expired: 'red',
  'succeeded with failures': 'yellow',
  'failed (expected)': 'yellow',
  cancelled: 'yellow',
  interrupted: 'yellow',
  candidate: 'yellow',
  cordoned: 'yellow',
  draining: 'yellow',
  left: 'dim',
};

/** Colours the name of a state: green for success, red for failure, and so on. */
export function paintState(paint: Paint, state: string): string {
  const colour = STATE_COLOURS[state];
  return colour === undefined ? state : paint(colour, state);
}
