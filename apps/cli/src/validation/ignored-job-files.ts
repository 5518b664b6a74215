import type { CliSession } from '../session/session.js';

/** Names the job files that git ignores. A fresh checkout lacks them, so `--prune` in CI would delete what they define. */
export async function noteIgnoredJobFiles(session: Pick<CliSession, 'note'>, paths: readonly string[]): Promise<void> {
  const { GitCheckouts } = await import('@synod/bundles');
  const checkouts = new GitCheckouts();
  for (const path of paths) {
    if (path !== '-' && (await checkouts.isIgnored(path)))
      session.note(`${path} is read although git ignores it: another checkout won't have its definitions`);
  }
}
