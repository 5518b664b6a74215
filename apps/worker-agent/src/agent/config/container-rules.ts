import { resolve } from 'node:path';
import { UsageError } from '@synod/config';
import type { ExecTask } from '@synod/jobs';
import { findExecutable } from '../../shared/execution/executable.js';
import type { AgentOptions } from './options.js';
import type { AllowedMount, EngineProgram } from '../../shared/protocol/container-order.js';
import { isRegistryName, matchesImage } from '../../shared/containers/image-names.js';
import { isMountable } from '../../shared/containers/mounts.js';

/** What this host allows containers to do. */
export interface ContainerRules {
  readonly program: EngineProgram;
  /** Patterns of the allowed images. If undefined, any image is allowed. */
  readonly allowImages: readonly string[] | undefined;
  readonly allowMounts: readonly AllowedMount[];
  readonly allowHostNetwork: boolean;
  readonly pullTimeoutMs: number;
}

type ContainerOptions = Pick<
  AgentOptions,
  'containers' | 'allowImages' | 'allowMounts' | 'allowHostNetwork' | 'pullTimeout' | 'allowCommands' | 'data'
>;

/** Returns undefined for an agent without `--containers`. Throws UsageError. */
export function containerRules(options: ContainerOptions, env: NodeJS.ProcessEnv): ContainerRules | undefined {
  const { containers: kind, allowImages, allowMounts, allowHostNetwork } = options;
  if (kind === undefined) {
    if (allowImages !== undefined) throw needsContainers('--allow-images');
    if (allowMounts !== undefined) throw needsContainers('--allow-mounts');
    if (allowHostNetwork) throw needsContainers('--allow-host-network');
    return undefined;
  }
  const path = findExecutable(kind, env['PATH'], process.cwd());
  if (path === undefined)
    throw invalid('--containers', `${kind} is not on the PATH: install it, or leave the option out`);
  if (!isMountable(resolve(options.data))) {
    throw invalid('--data', 'containers can’t mount a path with a comma or a quote: choose another directory');
  }
  return {
    program: { kind, path },
    // An image brings its own commands. A host that restricts commands therefore allows only the images that it names.
    allowImages: allowImages ?? (options.allowCommands === undefined ? undefined : []),
    allowMounts: (allowMounts ?? []).map(allowedMount),
    allowHostNetwork,
    pullTimeoutMs: options.pullTimeout,
  };
}

/** Returns why this host refuses a job's container. Mounts are checked later, just before the container is created. */
export function containerRefusal(
  image: string,
  network: ExecTask['network'],
  { allowImages, allowHostNetwork }: ContainerRules,
): string | undefined {
  if (!isRegistryName(image)) return `${JSON.stringify(image)} is not the name of an image in a registry`;
  if (allowImages !== undefined && !allowImages.some((pattern) => matchesImage(pattern, image))) {
    const hint =
      allowImages.length === 0
        ? 'its agent has --allow-commands and no --allow-images'
        : `its --allow-images are: ${allowImages.join(', ')}`;
    return `this host does not allow the image ${image}; ${hint}`;
  }
  if (network !== 'host' || allowHostNetwork) return undefined;
  return 'this host does not allow containers on its own network; its agent has no --allow-host-network';
}

function allowedMount(entry: string): AllowedMount {
  const path = entry.replace(/:r[ow]$/, '');
  if (isMountable(path) && !path.includes(':')) return { path: resolve(path), readOnly: entry.endsWith(':ro') };
  throw invalid('--allow-mounts', `${entry} is not an absolute path, such as /srv/data or /srv/data:ro`);
}

function invalid(option: string, problem: string): UsageError {
  return new UsageError({ code: 'invalidValue', option }, `${option}: ${problem}`);
}

function needsContainers(option: string): UsageError {
  return new UsageError({ code: 'invalidCombination', option }, `${option} needs --containers podman or docker`);
}
