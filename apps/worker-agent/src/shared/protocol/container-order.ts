export type EngineKind = 'podman' | 'docker';

/** The command-line client of a container engine. */
export interface EngineProgram {
  readonly kind: EngineKind;
  /** The absolute path of the client. */
  readonly path: string;
}

/** What an engine reports about itself. */
export interface EngineFacts {
  /** True if the engine runs without root. Root in its containers is then the engine's own user on the host. */
  readonly rootless: boolean;
  /** The limits that the engine can enforce, out of `memory`, `cpu` and `pids`. */
  readonly limits: readonly string[];
  /** True if Docker confines its containers with SELinux. */
  readonly selinux?: boolean;
  /** Where the engine keeps its images, on its own host. */
  readonly storageDirectory?: string | undefined;
}

/** What a trial container asks of the host. See `trial-container.ts`. */
export interface Trial {
  /** Whether the container joins the engine's default network. */
  readonly hasNetwork: boolean;
  /** The kinds of its limits, out of `memory`, `cpu` and `pids`. */
  readonly limits: readonly string[];
  readonly gpus: readonly string[];
  /** The image to use if the engine's policy forbids importing an empty one. Nothing in it is run. */
  readonly fallbackImageId: string;
}

/** A file or directory of the host that appears in a container. */
export interface BindMount {
  readonly source: string;
  readonly target: string;
  readonly readOnly: boolean;
}

/** An entry of `--allow-mounts`. It covers the path and everything below it. */
export interface AllowedMount {
  readonly path: string;
  readonly readOnly: boolean;
}

/** The part of a start order that makes the guard run the command in a container. */
export interface ContainerOrder {
  readonly engine: EngineProgram & EngineFacts;
  readonly image: string;
  readonly pull: 'missing' | 'always' | 'never';
  readonly pullTimeoutMs: number;
  /** If absent, the container gets the engine's default network. */
  readonly network?: 'none' | 'host';
  /** The mounts as the job named them. The guard resolves their links and checks them against `allowMounts`. */
  readonly mounts: readonly BindMount[];
  readonly allowMounts: readonly AllowedMount[];
  /** The names of the GPUs that are reserved for the attempt. */
  readonly gpus: readonly string[];
  /** The script to run instead of the order's command. */
  readonly script?: string;
  /** The labels by which the agent recognizes its containers. */
  readonly labels: Readonly<Record<string, string>>;
}
