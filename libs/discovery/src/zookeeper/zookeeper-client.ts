import { storeUnavailable } from '../node-store.js';
import { JuteWriter } from './jute.js';
import { CODE, OPERATION } from './zookeeper-session.js';
import type { ZooKeeperSession } from './zookeeper-session.js';

const EPHEMERAL = 1;
const PERSISTENT = 0;
const ANY_VERSION = -1;
const ALL = 31;
const READ = 1;

/** The ZooKeeper path operations that the node store needs. Every failure rejects with `storeUnavailable`. */
export class ZooKeeperClient {
  constructor(
    private readonly session: Pick<ZooKeeperSession, 'call'>,
    /**
     * True if the session is authenticated as a user. Paths that it creates are then writable only by that user, and
     * readable by everyone.
     */
    private readonly hasUser: boolean,
  ) {}

  /** Creates an ephemeral node and any missing parent folders. An existing node is left unchanged. */
  async createEphemeral(path: string, data: string): Promise<void> {
    let code = await this.create(path, data, EPHEMERAL);
    if (code === CODE.noNode) {
      await this.createFolder(path.slice(0, path.lastIndexOf('/')));
      code = await this.create(path, data, EPHEMERAL);
    }
    if (code === CODE.noNode) throw storeUnavailable('zookeeper', `${path} can't be created`);
  }

  async exists(path: string): Promise<boolean> {
    const { code } = await this.session.call(OPERATION.exists, new JuteWriter().bytes(path).bool(false));
    return code === CODE.ok;
  }

  /** Deletes a path. It is not an error if the path doesn't exist. */
  async remove(path: string): Promise<void> {
    await this.session.call(OPERATION.delete, new JuteWriter().bytes(path).int(ANY_VERSION));
  }

  /** Reads a node's data. Returns undefined if the path doesn't exist. */
  async read(path: string): Promise<string | undefined> {
    const { code, body } = await this.session.call(OPERATION.getData, new JuteWriter().bytes(path).bool(false));
    return code === CODE.ok ? body.text() : undefined;
  }

  /**
   * Lists the names in a folder, creating the folder if needed. With `watch`, the session reports the folder's next
   * change.
   */
  async list(folder: string, watch: boolean): Promise<readonly string[]> {
    const ask = () => this.session.call(OPERATION.getChildren, new JuteWriter().bytes(folder).bool(watch));
    const first = await ask();
    if (first.code === CODE.ok) return first.body.texts();
    await this.createFolder(folder);
    const { code, body } = await ask();
    if (code !== CODE.ok) throw storeUnavailable('zookeeper', `${folder} can't be read`);
    return body.texts();
  }

  private async createFolder(path: string): Promise<void> {
    for (let end = path.indexOf('/', 1); ; end = path.indexOf('/', end + 1)) {
      await this.create(end < 0 ? path : path.slice(0, end), '', PERSISTENT);
      if (end < 0) return;
    }
  }

  private async create(path: string, data: string, flags: number): Promise<number> {
    const body = new JuteWriter().bytes(path).bytes(data);
    if (this.hasUser) body.int(2).int(ALL).bytes('auth').bytes('').int(READ).bytes('world').bytes('anyone');
    else body.int(1).int(ALL).bytes('world').bytes('anyone');
    return (await this.session.call(OPERATION.create, body.int(flags))).code;
  }
}
