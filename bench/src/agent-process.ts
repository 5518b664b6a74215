import { fork } from 'node:child_process';
import type { ChildProcess } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { killOnExit } from '@synod/e2e';
import type { CrowdMessage, CrowdRequest } from './agent-crowd.js';

/** A process with many simulated agents. */
export class AgentProcess {
  private constructor(private readonly child: ChildProcess) {}

  /** Starts the process and resolves when all its agents have a session. */
  static async start(
    addresses: readonly string[],
    prefix: string,
    count: number,
    { capacity, lostAfterMs }: { readonly capacity: number; readonly lostAfterMs: number },
  ): Promise<AgentProcess> {
    const args = [addresses.join(','), prefix, String(count), String(capacity), String(lostAfterMs)];
    const child = fork(join(__dirname, 'agent-crowd.cjs'), args, { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
    killOnExit(child);
    await Promise.race([
      once(child, 'message'),
      once(child, 'exit').then(() => {
        throw new Error(`the agents ${prefix}… ended before they had their sessions`);
      }),
    ]);
    return new AgentProcess(child);
  }

  /** Returns the workers whose session broke since the previous call, each with the reason. */
  async disconnections(): Promise<readonly (readonly [workerId: string, why: string])[]> {
    const answered = once(this.child, 'message');
    this.child.send({ ask: 'disconnections' } satisfies CrowdRequest);
    const [message] = (await answered) as [CrowdMessage];
    return 'disconnections' in message ? message.disconnections : [];
  }

  /** Kills the process, and with it all its agents at once. */
  async kill(): Promise<void> {
    if (this.child.exitCode !== null || this.child.signalCode !== null) return;
    const ended = once(this.child, 'exit');
    this.child.kill('SIGKILL');
    await ended;
  }
}
