import { ContractError } from '../errors/errors.js';

/** The position of an event: the slot of the log entry that caused it, and its index among that entry's events. */
export interface EventPosition {
  readonly slot: number;
  readonly index: number;
}

const FORM = /^1-([1-9]\d{0,15}|0)-([1-9]\d{0,8}|0)$/;

/** Encodes a position as an opaque event cursor, which clients pass back unchanged. */
export function cursorToWire({ slot, index }: EventPosition): string {
  return Buffer.from(`1-${slot}-${index}`, 'latin1').toString('base64url');
}

/** Throws `cursorInvalid` if the text is not a cursor from `cursorToWire`. */
export function cursorFromWire(cursor: string): EventPosition {
  const match = cursor.length > 64 ? null : FORM.exec(Buffer.from(cursor, 'base64url').toString('latin1'));
  const slot = Number(match?.[1]);
  if (match === null || !Number.isSafeInteger(slot)) {
    throw new ContractError(
      { code: 'cursorInvalid' },
      'The cursor is not one that WatchEvents gave: pass it on unchanged.',
    );
  }
  return { slot, index: Number(match[2]) };
}

/** Comparator that sorts event positions in log order. */
export function compareEventPositions(a: EventPosition, b: EventPosition): number {
  return a.slot - b.slot || a.index - b.index;
}
