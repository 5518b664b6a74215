import type { ContainerNetwork, ExecTaskSpec, Mount, PullPolicy } from '@synod/client';
import { UsageError } from '@synod/config';
import { parseImage, parseMount } from '@synod/job-file';
import { ENUM_NAMES } from '@synod/wire';
import { Option, type Command } from 'commander';
import { flagParser } from '../flags/flags.js';

/** The flags for a command that runs in a container, as parsed by commander. */
export interface ContainerFlags {
  readonly image?: string;
  readonly keepEntrypoint?: boolean;
  readonly pull?: PullPolicy;
  readonly mount?: readonly Mount[];
  readonly network?: ContainerNetwork;
  readonly podTemplate?: string;
}

export function addContainerFlags(command: Command): Command {
  const options = [
    new Option(
      '--image <name>',
      'run the command in a container of this image; without a command, the image runs its own',
    ).argParser(flagParser('--image', parseImage)),
    new Option('--keep-entrypoint', "pass the words after -- to the image's entrypoint, as docker run does"),
    new Option('--pull <policy>', 'when the image is pulled (default missing)').choices(
      Object.keys(ENUM_NAMES.PullPolicy),
    ),
    new Option('--mount <source:target[:ro]>', "mount this path of the worker's host; may be repeated").argParser(
      (text, mounts: readonly Mount[] = []) => [...mounts, flagParser('--mount', parseMount)(text)],
    ),
    new Option('--network <network>', 'network of the container (default bridge)').choices(
      Object.keys(ENUM_NAMES.ContainerNetwork),
    ),
    new Option('--pod-template <name>', "run in a Kubernetes pod of this template of the operator's"),
  ];
  for (const option of options) command.addOption(option.helpGroup('Container:'));
  return command;
}

/** Converts the flags to the fields of an exec task. */
export function containerFields({ image, pull, mount, network, podTemplate }: ContainerFlags): Partial<ExecTaskSpec> {
  return {
    ...(image === undefined ? {} : { image }),
    ...(pull === undefined ? {} : { pull }),
    ...(mount === undefined ? {} : { mounts: mount }),
    ...(network === undefined ? {} : { network }),
    ...(podTemplate === undefined ? {} : { podTemplate }),
  };
}

/** Throws if a new job has a flag that needs `--image`, but not that flag. */
export function refuseWithoutImage({ image, keepEntrypoint, pull, mount, network, podTemplate }: ContainerFlags): void {
  const flags = {
    '--keep-entrypoint': keepEntrypoint,
    '--pull': pull,
    '--mount': mount,
    '--network': network,
    '--pod-template': podTemplate,
  };
  const [option] = Object.entries(flags).find(([, value]) => value !== undefined) ?? [];
  if (image === undefined && option !== undefined) {
    throw new UsageError({ code: 'invalidCombination', option }, `${option} is for containers: give --image, too`);
  }
}
