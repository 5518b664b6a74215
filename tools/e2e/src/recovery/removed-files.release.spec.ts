import { mkdirSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { RECOVER, WAY_OUT, withMember } from './member.spec-support.js';

describe('slips in a data directory', () => {
  it.concurrent('a lone member stops when its directory is moved, swapped or emptied, and never starts empty', () =>
    withMember(1, async (member) => {
      const moved = `${member.data}.moved`;
      // This is how an unmounted volume looks.
      renameSync(member.data, moved);
      mkdirSync(member.data);
      await member.expectStop(3, '');
      expect(await member.tryStart()).toMatch(/\(3\).*is gone.*no checkpoint to recover from/s);
      member.remove('');
      renameSync(moved, member.data);
      await member.start();

      renameSync(member.data, moved);
      await member.expectStop(3, '');
      renameSync(moved, member.data);
      await member.start();

      await member.submit();
      for (const name of readdirSync(member.data)) member.remove(name);
      await member.expectStop(3, 'log');
      expect(await member.tryStart()).toMatch(WAY_OUT);
      await member.start(RECOVER);
      await member.expectAllJobs();
    }));

  it.concurrent('a member whose log is removed recovers without a copy of its identity', () =>
    withMember(1, async (member) => {
      member.remove('log');
      await member.expectStop(3, 'log');
      member.remove('identity-copy.json');
      expect(await member.tryStart()).toMatch(WAY_OUT);
      await expect(member.start(['--recover'])).rejects.toThrow(WAY_OUT);
      await member.start(RECOVER);
      await member.expectAllJobs();
    }));

  it.concurrent('members without their own logs found no cluster, and one can recover only if the others are lost', () =>
    withMember(3, async (member) => {
      const { cluster } = member;
      await member.process.end('SIGTERM');
      member.remove('log');
      await expect(member.start(RECOVER)).rejects.toThrow("the group isn't lost");

      await Promise.all(['c2', 'c3'].map((id) => cluster.process(id).end('SIGTERM')));
      renameSync(join(cluster.dataOf('c2'), 'log'), join(member.data, 'log'));
      expect(await member.tryStart()).toMatch(/\(3\).*comes from another data directory/s);

      member.remove('log');
      rmSync(join(cluster.dataOf('c3'), 'log'), { recursive: true });
      await Promise.all(
        cluster.coordinatorIds().map((id) => expect(cluster.startCoordinator(id)).rejects.toThrow(WAY_OUT)),
      );
      await member.start(RECOVER);
      await member.expectAllJobs();
    }));
});
