import type { ExecLimits, Ulimit, UlimitName } from '@synod/jobs';
import type { WireUlimit } from '@synod/wire';
import { limitsPolicies } from '../enums.js';
import { CPU_MAX_PERCENT, MEMORY_MIN_BYTES, PIDS_MAX, UMASK_MAX } from '@synod/wire';
import { integer, messageReader, unsigned, whenSet, enumValue } from '../validation/reader.js';
import type { Rule } from '../validation/reader.js';
import { shown } from '../validation/violations.js';
import type { Violations } from '../validation/violations.js';

const ULIMIT_NAMES: readonly UlimitName[] = ['as', 'core', 'cpu', 'fsize', 'nofile', 'nproc', 'stack'];
const UNLIMITED = -1;

const memory: Rule<number> = (value, violations, prefix, field) => {
  const bytes = unsigned(value, violations, prefix, field);
  if (bytes > 0 && bytes < MEMORY_MIN_BYTES) {
    violations.add(prefix, field, `is below ${MEMORY_MIN_BYTES} bytes: no process starts in that`);
  }
  return bytes;
};

const readLimits = messageReader<ExecLimits>('ExecLimits', {
  umask: whenSet(integer({ min: 0, max: UMASK_MAX }), undefined),
  ulimits: readUlimits,
  memoryMaxBytes: memory,
  cpuMaxPercent: integer({ min: 0, max: CPU_MAX_PERCENT, unit: 'percent of a processor' }),
  pidsMax: integer({ min: 0, max: PIDS_MAX }),
  policy: enumValue(limitsPolicies, 'require'),
});

/** Returns undefined if the message sets no limit at all. */
export function readExecLimits(wire: object, prefix: string, violations: Violations): ExecLimits | undefined {
  const limits = readLimits(wire, prefix, violations);
  const { umask, ulimits, memoryMaxBytes, cpuMaxPercent, pidsMax } = limits;
  const isNone = umask === undefined && ulimits.length === 0 && memoryMaxBytes + cpuMaxPercent + pidsMax === 0;
  return isNone ? undefined : limits;
}

function readUlimits(value: unknown, violations: Violations, prefix: string, field: string): readonly Ulimit[] {
  const wires = violations.messages(prefix, field, value, ULIMIT_NAMES.length) as readonly WireUlimit[];
  const byName = new Map<string, Ulimit>();
  for (const [index, wire] of wires.entries()) {
    const at = `${field}[${index}]`;
    const name = ULIMIT_NAMES.find((it) => it === wire.name);
    if (name === undefined) {
      violations.add(prefix, `${at}.name`, `must be one of ${ULIMIT_NAMES.join(', ')}, not ${shown(wire.name)}`);
      continue;
    }
    if (byName.has(name)) violations.add(prefix, `${at}.name`, `appears twice: keep one ${name}`);
    const soft = readLimit(wire.soft, prefix, `${at}.soft`, violations);
    const hard = readLimit(wire.hard, prefix, `${at}.hard`, violations);
    if (hard !== UNLIMITED && (soft === UNLIMITED || soft > hard)) {
      violations.add(prefix, `${at}.soft`, `is above the hard limit: lower it to ${hard} at most`);
    }
    byName.set(name, { name, soft, hard });
  }
  return ULIMIT_NAMES.flatMap((name) => byName.get(name) ?? []);
}

function readLimit(value: unknown, prefix: string, field: string, violations: Violations): number {
  return Number(value) === UNLIMITED ? UNLIMITED : violations.unsigned(prefix, field, value);
}
