import { storeUnavailable } from '../node-store.js';
import { JuteWriter } from './jute.js';
import { CODE, OPERATION } from './zookeeper-session.js';
import type { Reply, ZooKeeperSession } from './zookeeper-session.js';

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
    const { code } = await this.call('exists', path, new JuteWriter().bytes(path).bool(false));
    return code === CODE.ok;
  }

  /** Deletes a path. It is not an error if the path doesn't exist. */
  async remove(path: string): Promise<void> {
    await this.call('delete', path, new JuteWriter().bytes(path).int(ANY_VERSION));
  }

  /** Reads a node's data. Returns undefined if the path doesn't exist. */
  async read(path: string): Promise<string | undefined> {
    const { code, body } = await this.call('getData', path, new JuteWriter().bytes(path).bool(false));
    return code === CODE.ok ? body.text() : undefined;
  }

  /**
   * Lists the names in a folder, creating the folder if needed. With `watch`, the session reports the folder's next
   * change.
   */
  async list(folder: string, watch: boolean): Promise<readonly string[]> {
    const ask = () => this.call('getChildren', folder, new JuteWriter().bytes(folder).bool(watch));
    const first = await ask();
    if (first.code === CODE.ok) return first.body.texts();
    await this.createFolder(folder);
    const { code, body } = await ask();
    if (code !== CODE.ok) throw storeUnavailable('zookeeper', `${folder} can't be read`);
    return body.texts();
  }

  /**
   * Creates a folder and its missing ancestors, and touches no ancestor that exists. ZooKeeper checks the parent's ACL
   * before it looks whether a node exists, so below a closed root it refuses even a node that is already there.
   */
  private async createFolder(path: string): Promise<void> {
    const code = await this.create(path, '', PERSISTENT);
    const parent = path.slice(0, path.lastIndexOf('/'));
    if (code !== CODE.noNode || parent === '') return;
    await this.createFolder(parent);
    await this.create(path, '', PERSISTENT);
  }

  private async create(path: string, data: string, flags: number): Promise<number> {
    const body = new JuteWriter().bytes(path).bytes(data);
    if (this.hasUser) body.int(2).int(ALL).bytes('auth').bytes('').int(READ).bytes('world').bytes('anyone');
    else body.int(1).int(ALL).bytes('world').bytes('anyone');
    return (await this.call('create', path, body.int(flags))).code;
  }

  /** Sends a request about a path. If an ACL forbids it, the error names the operation and the path. */
  private async call(operation: keyof typeof OPERATION, path: string, body: JuteWriter): Promise<Reply> {
    const reply = await this.session.call(OPERATION[operation], body);
    if (reply.code !== CODE.noAuth) return reply;
    const isChange = operation === 'create' || operation === 'delete';
    // The right to create or delete a node belongs to its parent.
    const guarded = isChange ? path.slice(0, Math.max(1, path.lastIndexOf('/'))) : path;
    throw storeUnavailable(
      'zookeeper',
      `it refuses to ${isChange ? operation : 'read'} ${path}: check --zookeeper-auth, and the ACL of ${guarded}`,
    );
  }
}
