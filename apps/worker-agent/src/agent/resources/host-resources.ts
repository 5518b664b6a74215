import { readdirSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { decodeSize, UsageError } from '@synod/config';
import { resourceProblem } from '@synod/contracts';
import type { Resources } from '@synod/jobs';
import { usableMemoryBytes } from '@synod/observability';
import type { AgentOptions } from '../config/options.js';

/** The host's properties that decide how an attempt gets its resources. */
export interface HostDevices {
  /**
   * The name by which CUDA knows each of this agent's GPUs, by GPU index. For a GPU that isn't listed, the index serves
   * as the name.
   */
  readonly gpuNames: readonly string[];
  /** Whether the agent has a control group, which it needs to enforce CPU and memory limits. */
  readonly canLimit: boolean;
}

export interface HostResources extends HostDevices {
  readonly resources: Resources;
}

/** About how much memory the agent and its guard use themselves. */
const OWN_MEMORY_BYTES = 128 * 2 ** 20;

type ResourceOptions = Pick<AgentOptions, 'resources' | 'cgroup'> & Partial<Pick<AgentOptions, 'maxMemoryPercent'>>;

/** The resources that this host offers: detected amounts, overridden by `--resources`. Throws UsageError. */
export function hostResources(
  { resources = {}, cgroup, maxMemoryPercent }: ResourceOptions,
  env: NodeJS.ProcessEnv,
): HostResources {
  const gpuNames = env['CUDA_VISIBLE_DEVICES']
    ?.split(',')
    .map((name) => name.trim())
    .filter((name) => /^(\d|GPU-|MIG-)/.test(name));
  const found = {
    cpu: availableParallelism(),
    memory: offeredMemoryBytes(maxMemoryPercent),
    gpu: gpuNames?.length ?? nvidiaDevices(),
  };
  const configured = Object.entries(resources).map(([name, text]) => [name, amountOf(name, text)] as const);
  if (gpuNames !== undefined && configured.some(([name, amount]) => name === 'gpu' && amount > gpuNames.length)) {
    const message = `--resources: gpu is more than the ${gpuNames.length} that CUDA_VISIBLE_DEVICES names: correct one of them`;
    throw new UsageError({ code: 'invalidValue', option: '--resources' }, message);
  }
  return {
    resources: { ...found, ...Object.fromEntries(configured) },
    gpuNames: gpuNames ?? [],
    canLimit: cgroup !== undefined,
  };
}

/** With `--max-memory-percent`, jobs can reserve only what they can use without being killed. */
function offeredMemoryBytes(maxPercent: number | undefined): number {
  if (maxPercent === undefined) return usableMemoryBytes();
  return Math.max(0, Math.floor((usableMemoryBytes() * maxPercent) / 100) - OWN_MEMORY_BYTES);
}

function amountOf(name: string, text: string): number {
  const amount = name === 'memory' ? decodeSize(text) : /^[\d.]+$/.test(text) ? Number(text) : text;
  const problem = resourceProblem(name, amount);
  if (problem === undefined) return amount as number;
  throw new UsageError({ code: 'invalidValue', option: '--resources' }, `--resources: ${name} ${problem}`);
}

function nvidiaDevices(): number {
  try {
    return readdirSync('/dev').filter((name) => /^nvidia\d+$/.test(name)).length;
  } catch {
    return 0;
  }
}
