import { VirtualClock } from '@synod/testkit';
import { order, settled } from '../bench.spec-support.js';
import { jsonLogger } from '../../shared/platform/platform.js';
import { MemoryMonitor, type CommandMemory } from './memory-monitor.js';

const MIB = 2 ** 20;

/** A monitored group with a limit of 1,000 MiB, and a threshold of 900 MiB. */
class Worker {
  readonly killed: string[] = [];
  otherBytes = 0;
  private readonly commands = new Map<string, CommandMemory & { end: () => void }>();
  private readonly clock = new VirtualClock();

  constructor() {
    const measure = () => [...this.commands.values()];
    const usedBytes = () => measure().reduce((sum, command) => sum + command.usedBytes, this.otherBytes);
    const group = { limitBytes: () => 1_000 * MIB, usedBytes };
    new MemoryMonitor(90, { group, measure, timers: this.clock, log: jsonLogger(() => undefined) }).start();
  }

  run(key: string, usedMib: number, reservedMib = 0): void {
    let end = (): void => undefined;
    const attempt = {
      order: { ...order, key, reservedMemoryBytes: reservedMib * MIB },
      stop: () => void this.killed.push(key),
      untilEnded: new Promise<void>((resolve) => (end = resolve)),
    };
    this.commands.set(key, { attempt, usedBytes: usedMib * MIB, end });
  }

  end(key: string): void {
    this.commands.get(key)?.end();
    this.commands.delete(key);
  }

  async passTime(stepMs = 500): Promise<void> {
    for (let round = 0; round < 3; round += 1) {
      this.clock.advance(stepMs);
      await settled();
    }
  }
}

describe('the memory monitor', () => {
  it('kills nothing below the threshold, and above it only the largest command, one at a time', async () => {
    const worker = new Worker();
    worker.run('large', 500);
    worker.run('medium', 399);
    await worker.passTime();
    expect(worker.killed).toEqual([]);

    worker.run('small', 10);
    await worker.passTime();
    expect(worker.killed).toEqual(['large']);

    worker.end('large');
    worker.run('next', 600);
    await worker.passTime(10);
    expect(worker.killed).toEqual(['large', 'next']);
  });

  it('spares a larger command that stays within its reservation', async () => {
    const worker = new Worker();
    worker.run('reserved', 600, 700);
    worker.run('growing', 320);
    await worker.passTime();
    expect(worker.killed).toEqual(['growing']);
  });

  it('spares small commands when something else fills the memory', async () => {
    const worker = new Worker();
    worker.otherBytes = 920 * MIB;
    worker.run('small', 5);
    await worker.passTime();
    expect(worker.killed).toEqual([]);
  });
});
