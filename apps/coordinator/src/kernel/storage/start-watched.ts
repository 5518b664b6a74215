import type { Die } from '../replica/replica-host.js';
import { DirectoryWatch } from './directory-watch.js';
import type { DirectoryWatchModules } from './directory-watch.js';

interface Service<Started> {
  start(): Promise<Started>;
  /** Must close the stores of the data directory, also after a failed start. */
  stop(): Promise<void>;
}

/**
 * Starts a coordinator, and ends its process if it loses a file of its data directory. The coordinator first stops in
 * the ordinary way, so that its last checkpoint has everything that it has acknowledged, even into a deleted log.
 */
export async function startWatched<Started>(
  coordinator: Service<Started>,
  directory: string,
  modules: DirectoryWatchModules & { readonly die: Die },
): Promise<{ readonly started: Started; readonly stop: () => Promise<void> }> {
  let watch: DirectoryWatch | undefined;
  let stopping: Promise<void> | undefined;
  const stopOnce = async (): Promise<void> => {
    try {
      await Promise.all([watch?.stop(), coordinator.stop()]);
    } finally {
      await watch?.saveLostFiles();
      await watch?.close();
    }
  };
  const stop = (): Promise<void> => (stopping ??= stopOnce());
  try {
    watch = await DirectoryWatch.open(directory, modules);
    const started = await coordinator.start();
    await watch.start(({ cause, reason }) => {
      modules.logger.error({ cause, reason }, 'a file of the data directory is lost: this coordinator stops');
      void stop().finally(() => modules.die(reason, cause));
    });
    return { started, stop };
  } catch (error) {
    await coordinator.stop();
    await watch?.close();
    throw error;
  }
}
