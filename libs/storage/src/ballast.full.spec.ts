import { spawnSync } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { createBallastIfRoom, releaseBallastIfFull } from './ballast.js';
import { diskHealth } from './disk-health.js';
import { openLogStore } from './log/open-log-store.js';
import { accept, identityOf, newDirectory, removeDirectories } from './storage.spec-support.js';

afterAll(removeDirectories);

const full = newDirectory();
const mounted = spawnSync('mount', ['-t', 'tmpfs', '-o', 'size=16m', 'tmpfs', full]).status === 0;
if (!mounted) process.stderr.write('skipped: no right to mount a small tmpfs, so no disk is filled up\n');

(mounted ? test : test.skip)(
  'on a disk that is full to the last byte a node starts by its ballast, and gets it back with room',
  async () => {
    try {
      const identityIfNew = (): ReturnType<typeof identityOf> => identityOf('c1');
      const onFatal = (): undefined => undefined;
      expect(await createBallastIfRoom(full)).toBe('held');
      const first = await openLogStore({ directory: full, identityIfNew, onFatal });
      for (let slot = 1; slot <= 50; slot++) await first.append([accept(slot, 'x'.repeat(4_000))]);
      await first.close();
      const filler = join(full, 'filler');
      spawnSync('dd', ['if=/dev/zero', `of=${filler}`, 'bs=4096']);
      expect(await diskHealth(full)).toMatchObject({ freeBytes: 0, level: 'full' });
      await expect(openLogStore({ directory: full, identityIfNew, onFatal })).rejects.toThrow();
      expect(await releaseBallastIfFull(full)).toBe('released');
      const second = await openLogStore({ directory: full, identityIfNew, onFatal });
      expect(second.recover().lastSlot).toBe(50);
      await second.append([{ kind: 'trimmed', throughSlot: 40 }]);
      expect(await createBallastIfRoom(full)).toBe('absent');
      rmSync(filler);
      expect(await createBallastIfRoom(full)).toBe('held');
      expect(existsSync(join(full, 'ballast'))).toBe(true);
      await second.close();
    } finally {
      spawnSync('umount', [full]);
    }
  },
);
