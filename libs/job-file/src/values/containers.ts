import type { Mount } from '@synod/client';
import { InvalidValue } from './invalid-value.js';

/**
 * Refuses an empty name, such as an unset shell variable, with which the command would run without a container.
 * @throws InvalidValue
 */
export function parseImage(text: string): string {
  if (text === '') throw new InvalidValue('the name of an image, such as python:3.13-slim');
  return text;
}

/** Parses `SOURCE:TARGET`, with an optional `:ro` or `:rw`. @throws InvalidValue */
export function parseMount(text: string): Mount {
  const [, source, target, mode] = /^(\/[^:]*):(\/[^:]*)(?::(ro|rw))?$/.exec(text) ?? [];
  if (source === undefined || target === undefined) {
    throw new InvalidValue('SOURCE:TARGET or SOURCE:TARGET:ro with absolute paths, such as /srv/data:/data:ro');
  }
  return mode === 'ro' ? { source, target, readOnly: true } : { source, target };
}

/** The inverse of {@link parseMount}. */
export function mountText({ source, target, readOnly }: Mount): string {
  return `${source}:${target}${readOnly ? ':ro' : ''}`;
}
