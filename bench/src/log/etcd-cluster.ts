import { until } from '@synod/e2e';
import { loadPackage } from '../peers/load-package.js';
import { installPeers, PeerServer } from '../peers/servers.js';
import { cpuSeconds } from '../process-costs.js';

interface Etcd3Package {
  readonly Etcd3: new (options: { hosts: string }) => Etcd3;
}

interface Etcd3 {
  put(key: string): { value(value: Buffer): { exec(): Promise<unknown> } };
  readonly maintenance: {
    status(): Promise<{ readonly leader: string; readonly header: { readonly member_id: string } }>;
  };
  close(): void;
}

/** An etcd cluster, with the usual etcd client connected to a follower. */
export class EtcdCluster {
  private written = 0;

  private constructor(
    private readonly members: readonly PeerServer[],
    private readonly client: Etcd3,
  ) {}

  static async start(count: number): Promise<EtcdCluster> {
    const { servers, packages } = installPeers('etcd');
    const { Etcd3 } = loadPackage<Etcd3Package>('etcd3', packages);
    const members = await PeerServer.etcd(servers.etcd, count);
    const clients = members.map(({ address }) => new Etcd3({ hosts: `http://${address}` }));
    const follower = await until('a follower of etcd', async () => {
      const states = await Promise.all(clients.map((client) => client.maintenance.status()));
      return clients.find((_client, index) => {
        const { leader, header } = states[index] ?? {};
        return leader !== undefined && leader !== '0' && leader !== header?.member_id;
      });
    });
    for (const client of clients) if (client !== follower) client.close();
    return new EtcdCluster(members, follower);
  }

  /** Writes a new key. Resolves when a majority of members has it on disk. */
  async write(value: Buffer): Promise<void> {
    this.written += 1;
    await this.client
      .put(`job-${String(this.written)}`)
      .value(value)
      .exec();
  }

  memberSeconds(): number {
    return this.members.reduce((sum, { pid }) => sum + cpuSeconds(pid), 0);
  }

  async stop(): Promise<void> {
    this.client.close();
    await Promise.all(this.members.map((member) => member.stop()));
  }
}
