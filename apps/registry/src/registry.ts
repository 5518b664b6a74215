import { setTimeout as pause } from 'node:timers/promises';
import type { Logger } from '@synod/base';
import { DiscoveryError } from '@synod/discovery';
import type { NodeStore } from '@synod/discovery';
import type { NodeRecord } from '@synod/jobs';
import type { RpcServer } from '@synod/rpc';

/** How long shutdown waits for deregistration, and then for calls in progress. */
const STOP_GRACE_MS = 1_000;

export interface RegistryModules {
  readonly store: NodeStore;
  readonly server: RpcServer;
  /** Aborting this controller ends the server's watch streams. */
  readonly closing: AbortController;
  readonly logger: Logger;
  /** Called when a newer incarnation of this registry has registered, so this process must stop. */
  readonly onOutdated: (error: DiscoveryError) => void;
}

/** A running registry. It is stateless: all data is in the node store, so several registries can run side by side. */
export class Registry {
  private stopping: Promise<void> | undefined;

  constructor(
    private readonly self: NodeRecord,
    private readonly modules: RegistryModules,
  ) {}

  /** Registers this registry in the background, so that it keeps serving while the store is down. */
  announce(): void {
    const { store, logger, onOutdated } = this.modules;
    store.register(this.self, onOutdated).then(
      () => logger.info({ nodeId: this.self.nodeId, address: this.self.address }, 'registered'),
      (error: unknown) => {
        if (this.stopping !== undefined) return;
        if (error instanceof DiscoveryError && error.code === 'incarnationOutdated') onOutdated(error);
        else logger.warn({ reason: reasonOf(error) }, 'not registered yet: serving anyway, and retrying');
      },
    );
  }

  /** Deregisters, then ends streams and calls. Safe to call twice. */
  stop(): Promise<void> {
    this.stopping ??= this.shutDown();
    return this.stopping;
  }

  private async shutDown(): Promise<void> {
    const { store, server, closing } = this.modules;
    closing.abort();
    if (store.health().healthy) await this.deregister();
    await server.stop(STOP_GRACE_MS);
    await store.close();
  }

  private async deregister(): Promise<void> {
    const { store, logger } = this.modules;
    const done = store.deregister(this.self.nodeId, this.self.incarnation).catch((error: unknown) => {
      logger.warn({ reason: reasonOf(error) }, 'not deregistered: the registration will expire');
    });
    await Promise.race([done, pause(STOP_GRACE_MS, undefined, { ref: false })]);
  }
}

function reasonOf(error: unknown): string {
  return error instanceof Error ? error.message : String(error);
}
