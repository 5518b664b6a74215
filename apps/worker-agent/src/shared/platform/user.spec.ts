import { userInfo } from 'node:os';
import { GuardError } from './errors.js';
import { findUser } from './user.js';

describe('the user of a job', () => {
  const me = userInfo();

  it('is found by name and by number', async () => {
    expect(await findUser('root', 0)).toMatchObject({ uid: 0, name: 'root' });
    expect(await findUser('0', 0)).toMatchObject({ uid: 0, name: 'root' });
  });

  it('may be the one that the agent runs as, root or not', async () => {
    expect(await findUser(me.username, me.uid)).toMatchObject({ uid: me.uid, name: me.username });
  });

  it.each(['root', 'no-such-user'])('is refused to an agent that is neither root nor %s', async (user) => {
    await expect(findUser(user, 4_321)).rejects.toMatchObject({ facts: { code: 'userForbidden', user } });
    await expect(findUser(user, 4_321)).rejects.toThrow(GuardError);
  });

  it('gets its home from the host’s directory service, and none if that is unavailable', async () => {
    const line = 'ann@example.org:*:70001:70002:Ann:/net/home/ann:/bin/sh\n';
    const known = { uid: 70_001, gid: 70_002 };
    const ask = async (tool: string, args: readonly string[]): Promise<string> => {
      if (args.at(-1) !== 'ann') throw new Error('not found');
      if (tool === 'getent') return line;
      return `${args[0] === '-u' ? known.uid : known.gid}\n`;
    };
    expect(await findUser('ann', 0, ask)).toEqual({ ...known, name: 'ann@example.org', home: '/net/home/ann' });
    await expect(findUser('bob', 0, ask)).rejects.toMatchObject({ facts: { code: 'userUnknown' } });
    const askId = (tool: string, args: readonly string[]): Promise<string> =>
      tool === 'getent' ? Promise.reject(new Error('no such tool')) : ask(tool, args);
    expect(await findUser('ann', 0, askId)).toEqual({ ...known, name: 'ann', home: '/' });
  });

  it.each(['getent', 'id'])('is not reported as unknown when the host can’t start %s', async (short) => {
    const ask = (tool: string): Promise<string> =>
      Promise.reject(Object.assign(new Error(tool), { code: tool === short ? 'EAGAIN' : 'ENOENT' }));
    await expect(findUser('ann', 0, ask)).rejects.toMatchObject({ code: 'EAGAIN' });
  });

  it('is refused when the host knows none of that name', async () => {
    await expect(findUser('no-such-user', 0)).rejects.toMatchObject({ facts: { code: 'userUnknown' } });
  });
});
