import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LocalCluster } from '../../index.js';
import { StoredCluster } from './stored-cluster.spec-support.js';

const KILL_AT_RENAME = join(__dirname, 'kill-at-rename.cjs');
/** A start that renames more files than half of this has given a file a new name each time, and would never finish. */
const MAX_KILLS = 60;

/**
 * Declares the tests for these stored clusters, whose directories must be in old formats. Only the conversions of the
 * given members are interrupted.
 */
export function testConversions(names: readonly string[], memberIds: readonly string[]): void {
  let stored: StoredCluster;

  afterEach(() => stored.stop());

  it.each(names)(
    'the cluster %s opens whole after kills before and after each rename of its conversion',
    async (name) => {
      stored = await StoredCluster.unpack(name);
      stored.preloads = [KILL_AT_RENAME];
      const { cluster } = stored;
      const kills = await Promise.all(memberIds.map((id) => killAtEachRename(cluster, id)));
      for (const [index, id] of memberIds.entries()) {
        const segments = join(cluster.dataOf(id), 'log', 'segments');
        expect(kills[index]).toEqual(expect.arrayContaining([`before ${segments}`, `after ${segments}`]));
      }

      stored.preloads = [];
      await stored.expectToOpenWhole();
    },
  );
}

/** Starts a member again and again, until a start has no rename left to die at. Returns the moments of the kills. */
async function killAtEachRename(cluster: LocalCluster, id: string): Promise<string[]> {
  const killsFile = `${cluster.dataOf(id)}.kills`;
  writeFileSync(killsFile, '');
  for (let kills = 0; kills < MAX_KILLS; kills++) {
    try {
      await (await cluster.startCoordinator(id)).end('SIGKILL');
      return readFileSync(killsFile, 'utf8').trimEnd().split('\n');
    } catch (error) {
      const member = cluster.process(id);
      if (member.isRunning || (await member.exited).signal !== 'SIGKILL') throw error;
    }
  }
  throw new Error(`${id} still renames files after these kills:\n${readFileSync(killsFile, 'utf8')}`);
}
