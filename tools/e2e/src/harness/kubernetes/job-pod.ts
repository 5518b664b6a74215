import { mkdirSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { BareImage } from './bare-images.js';
import { ContainerProcess } from './container-process.js';
import type { ControlPlane } from './control-plane.js';
import type { Container, Pod } from './objects.js';
import { prepareVolume, valueOf } from './pod-sandbox.js';
import { StallingProxy } from './stalling-proxy.js';

export interface JobPodOptions {
  /** The images that can be pulled, by name. A test may add one later. */
  readonly images: Map<string, BareImage>;
  /** A host name under which pods reach these loopback ports. */
  readonly service: { readonly name: string; readonly ports: readonly number[] };
}

/** No image names a user. */
const IMAGE_USER = { runAsUser: 0, runAsGroup: 0 };

/** The containers of a pod that never restarts. The pod reaches its service through proxies on an address of its own. */
export class JobPod {
  readonly containers = new Map<string, ContainerProcess>();
  private readonly volumes = new Map<string, string>();
  private readonly proxies: StallingProxy[] = [];
  private readonly directory: string;
  private killAtMs: number | undefined;

  constructor(
    private readonly plane: ControlPlane,
    readonly pod: Pod,
    private readonly address: string,
    private readonly options: JobPodOptions,
  ) {
    this.directory = join(plane.directory, 'pods', pod.metadata.uid);
    mkdirSync(this.directory, { recursive: true });
    writeFileSync(join(this.directory, 'hosts'), `127.0.0.1 localhost\n${address} ${options.service.name}\n`);
  }

  get isRunning(): boolean {
    return [...this.containers.values()].some(({ exitCode }) => exitCode === undefined);
  }

  /** Starts the containers whose turn has come. Rejects while the pod's Secret is missing. */
  async advance(): Promise<void> {
    const { initContainers = [], containers, volumes } = this.pod.spec;
    for (const volume of volumes.filter(({ name }) => !this.volumes.has(name))) {
      this.volumes.set(volume.name, await prepareVolume(this.plane, this.pod, volume));
    }
    for (const port of this.options.service.ports.slice(this.proxies.length)) {
      this.proxies.push(await StallingProxy.open(this.address, port, port));
    }
    const nextInit = initContainers.find((container) => this.exitCodeOf(container) !== 0);
    for (const container of nextInit ? [nextInit] : containers) await this.start(container);
  }

  /** Sends SIGTERM at the first call, and SIGKILL at a call after the grace period. */
  stop(graceSeconds: number): void {
    if (this.killAtMs === undefined) for (const container of this.containers.values()) container.terminate();
    this.killAtMs ??= Date.now() + graceSeconds * 1_000;
    if (Date.now() >= this.killAtMs) for (const container of this.containers.values()) container.kill();
  }

  cutOff(): void {
    for (const proxy of this.proxies) proxy.cut();
  }

  remove(): void {
    for (const container of this.containers.values()) container.kill();
    for (const proxy of this.proxies) proxy.close();
    const own = [...this.volumes.values()].filter((directory) => directory.includes(this.pod.metadata.uid));
    for (const directory of own) rmSync(directory, { recursive: true, force: true, maxRetries: 3 });
  }

  /** The pod's status as a kubelet reports it. */
  status(): { readonly phase: string; readonly [field: string]: unknown } {
    const { initContainers = [], containers } = this.pod.spec;
    const isInitialized = initContainers.every((container) => this.exitCodeOf(container) === 0);
    return {
      phase: this.phase(),
      initContainerStatuses: initContainers.map((container) => this.statusOf(container, true)),
      containerStatuses: containers.map((container) => this.statusOf(container, isInitialized)),
    };
  }

  private phase(): string {
    const { initContainers = [], containers } = this.pod.spec;
    const exitCodes = containers.map((container) => this.exitCodeOf(container));
    if (exitCodes.every((code) => code === 0)) return 'Succeeded';
    const hasInitFailed = initContainers.some((container) => (this.exitCodeOf(container) ?? 0) !== 0);
    const isStopped = this.killAtMs !== undefined && !this.isRunning;
    if (hasInitFailed || isStopped || !exitCodes.includes(undefined)) return 'Failed';
    return containers.every(({ name }) => this.containers.has(name)) ? 'Running' : 'Pending';
  }

  private statusOf({ name, image }: Container, isDue: boolean): object {
    return { name, image, imageID: '', ready: false, restartCount: 0, state: this.stateOf(name, image, isDue) };
  }

  private stateOf(name: string, image: string, isDue: boolean): object {
    const started = this.containers.get(name);
    if (started === undefined) {
      if (!isDue || this.options.images.has(image)) return { waiting: { reason: 'PodInitializing' } };
      return { waiting: { reason: 'ImagePullBackOff', message: `Back-off pulling image "${image}"` } };
    }
    const { exitCode } = started;
    if (exitCode === undefined) return { running: {} };
    if (exitCode === 0) return { terminated: { exitCode, reason: 'Completed' } };
    return { terminated: { exitCode, reason: 'Error', message: started.output } };
  }

  private exitCodeOf({ name }: Container): number | undefined {
    return this.containers.get(name)?.exitCode;
  }

  private async start(container: Container): Promise<void> {
    const { plane, pod, directory } = this;
    const { name, command = [], args = [], volumeMounts = [] } = container;
    const image = this.options.images.get(container.image);
    if (image === undefined || this.containers.has(name)) return;
    const env: Record<string, string> = { HOME: '/', ...image.env };
    for (const variable of container.env ?? []) env[variable.name] = await valueOf(plane, pod, variable);
    const started = new ContainerProcess({
      ...image,
      root: join(directory, name),
      mounts: { ...image.mounts, '/etc/hosts': join(directory, 'hosts') },
      volumes: Object.fromEntries(volumeMounts.map((mount) => [mount.mountPath, this.volumes.get(mount.name) ?? ''])),
      hasReadOnlyRoot: container.securityContext?.readOnlyRootFilesystem === true,
      env,
      command: [...command, ...args],
      user: { ...IMAGE_USER, ...pod.spec.securityContext, ...container.securityContext },
      logFile: join(plane.directory, `${pod.metadata.name}.${name}.log`),
    });
    this.containers.set(name, started);
  }
}
