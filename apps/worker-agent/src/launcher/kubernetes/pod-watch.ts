import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from '@synod/base';
import { messageOf } from '../../shared/platform/platform.js';
import { isRefusal, type KubernetesApi } from './api.js';
import { CREDENTIAL_VOLUME, MANAGED_BY } from './objects.js';
import type { Metadata, Pod } from './objects.js';

type WatchEvent =
  | { readonly type: 'ADDED' | 'MODIFIED' | 'DELETED' | 'BOOKMARK'; readonly object: Pod }
  | { readonly type: 'ERROR'; readonly object: { readonly message: string } };

const PODS = `pods?labelSelector=${encodeURIComponent(`${MANAGED_BY.key}=${MANAGED_BY.value}`)}`;

/**
 * The server ends each watch after this long, and the next one resumes it. So a watch that has stalled in silence is
 * noticed before the default lease of a killed pod lapses.
 */
const WATCH_SECONDS = 4;
const WATCH_DEADLINE_MS = 7_000;
const RETRY_MS = 1_000;
/** How long a deleted pod is remembered, in case no coordinator can be told about it at once. */
const DELETED_KEPT_MS = 60_000;

/** Keeps a copy of Synod's pods in the namespace. Its requests don't depend on the number of pods. */
export class PodWatch {
  readonly pods = new Map<string, Pod>();
  /** The last states of the pods that were deleted recently. They say why those pods have ended. */
  readonly deleted = new Map<string, Pod>();
  /** Why {@link pods} may be out of date, or undefined while the watch works. */
  problem: string | undefined = 'the API server has not answered yet';
  private answered: () => void = () => undefined;
  /** Resolves when the API server has first listed the pods, or has forbidden that. */
  readonly untilAnswered = new Promise<void>((resolve) => (this.answered = resolve));

  constructor(
    private readonly api: Pick<KubernetesApi, 'call' | 'watch'>,
    private readonly modules: { readonly log: Logger; readonly onChange: () => void },
  ) {}

  /** Follows the pods until `signal` aborts. After any error, it lists them again. */
  async run(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      try {
        let version = await this.list();
        for (;;) version = await this.follow(version, signal);
      } catch (error) {
        if (signal.aborted) return;
        const problem = messageOf(error);
        if (problem !== this.problem) this.modules.log.warn({ error: problem }, "the pods can't be watched");
        this.problem = problem;
        if (isRefusal(error, 'Forbidden')) this.answered();
        await pause(RETRY_MS);
      }
    }
  }

  private async list(): Promise<string> {
    const { items, metadata } = await this.api.call<{ items: Pod[]; metadata: Metadata }>('GET', PODS);
    this.pods.clear();
    for (const pod of items.filter(isFromLauncher)) this.pods.set(pod.metadata.name, pod);
    this.problem = undefined;
    this.answered();
    this.modules.onChange();
    return metadata.resourceVersion ?? '';
  }

  /** Applies the changes after `version` until the server ends the watch. Returns the version to resume from. */
  private async follow(version: string, stopped: AbortSignal): Promise<string> {
    stopped.throwIfAborted();
    const path = `${PODS}&watch=true&allowWatchBookmarks=true&timeoutSeconds=${WATCH_SECONDS}&resourceVersion=${version}`;
    let latest = version;
    for await (const event of this.api.watch<WatchEvent>(path, AbortSignal.timeout(WATCH_DEADLINE_MS))) {
      if (event.type === 'ERROR') throw new Error(event.object.message);
      const { name, resourceVersion = latest } = event.object.metadata;
      latest = resourceVersion;
      if (event.type === 'BOOKMARK') continue;
      if (event.type === 'DELETED' && this.pods.has(name)) {
        this.deleted.set(name, event.object);
        setTimeout(() => this.deleted.delete(name), DELETED_KEPT_MS).unref();
      }
      if (event.type === 'DELETED' || !isFromLauncher(event.object)) this.pods.delete(name);
      else this.pods.set(name, event.object);
      this.modules.onChange();
    }
    return latest;
  }
}

/** An application's pod, or a copy of one of Synod's, may have the label too. It has no credential under its own name. */
function isFromLauncher({ metadata, spec: { volumes = [] } }: Pod): boolean {
  return volumes.some(({ name, secret }) => name === CREDENTIAL_VOLUME && secret?.secretName === metadata.name);
}
