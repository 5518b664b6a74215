import type { Ulimit } from '@synod/client';
import { decodeSize } from '@synod/config';
import { UMASK_MAX } from '@synod/wire';
import { InvalidValue } from './invalid-value.js';

/** Parses an octal umask. @throws InvalidValue */
export function parseUmask(text: string): number {
  if (!/^[0-7]{1,4}$/.test(text) || parseInt(text, 8) > UMASK_MAX) throw new InvalidValue('octal, from 0 to 777');
  return parseInt(text, 8);
}

export const ULIMITS = ['as', 'core', 'cpu', 'fsize', 'nofile', 'nproc', 'stack'];

/** Parses `name=soft[:hard]`. @throws InvalidValue */
export function parseUlimit(text: string): Ulimit {
  const match = /^([a-z]+)=(\d+|-1|unlimited)(?::(\d+|-1|unlimited))?$/.exec(text);
  const [, name = '', soft = '', hard = soft] = match ?? [];
  if (match === null || !ULIMITS.includes(name))
    throw new InvalidValue(
      `NAME=SOFT or NAME=SOFT:HARD, where the name is one of ${ULIMITS.join(', ')} and a limit is a number or unlimited`,
    );
  return { name, soft: limitNumber(soft), hard: limitNumber(hard) };
}

function limitNumber(text: string): number {
  const value = text === 'unlimited' ? -1 : Number(text);
  if (!Number.isSafeInteger(value)) throw new InvalidValue('a limit below 2^53, or unlimited');
  return value;
}

/** Parses a size such as `1048576`, `512Mi` or `2GiB` into bytes. @throws InvalidValue */
export function parseSize(text: string): number {
  const bytes = decodeSize(text);
  if (typeof bytes !== 'number' || bytes < 1) throw new InvalidValue('a size, such as 512Mi or 2g');
  return bytes;
}

/** Parses a number of CPUs, which may be fractional. @throws InvalidValue */
export function parseCpus(text: string): number {
  const cpus = /^\d+(?:\.\d+)?$/.test(text) ? Number(text) : NaN;
  if (!(cpus >= 0.01 && cpus <= 10_000))
    throw new InvalidValue('a number of processors from 0.01 on, such as 0.5 or 2');
  return cpus;
}

export function percentOf(cpus: number): number {
  return Math.round(cpus * 100);
}

/** Parses the amount of a resource. As in Kubernetes, `500m` of cpu is half a CPU. @throws InvalidValue */
export function parseAmount(name: string, text: string): number {
  if (name === 'memory') return parseSize(text);
  if (name === 'cpu' && /^\d+m$/.test(text)) return parseInt(text) / 1_000;
  if (/^\d+(?:\.\d+)?$/.test(text)) return Number(text);
  throw new InvalidValue('an amount, such as 2');
}
