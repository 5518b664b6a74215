import { VirtualClock } from '@synod/testkit';
import type { FamilyMember } from '../../shared/execution/process-family.js';
import { AttemptProcesses } from './attempt-processes.js';

test('a daemon of a job that is cancelled while its leftovers end gets SIGTERM before SIGKILL', async () => {
  const time = new VirtualClock();
  const [leftover, daemon]: FamilyMember[] = [7, 8].map((pid) => ({ pid, group: pid, startTicks: '1' }));
  let alive = [leftover, daemon] as FamilyMember[];
  const sent: string[] = [];
  const processes = new AttemptProcesses({ leader: 7, mark: '' }, 1_000, {
    clock: time,
    timers: time,
    signals: {
      signal: (group, signal) => {
        if (signal !== 0) sent.push(`${signal} to ${group === 7 ? 'leftover' : 'daemon'}`);
        if (signal === 'SIGKILL') alive = alive.filter((it) => it.group !== group);
        return alive.some((it) => it.group === group);
      },
      familyOf: () => alive,
      sessionOf: () => alive.filter((it) => it === leftover),
    },
  });
  processes.commandEnded();
  time.advance(500);
  expect(sent).toEqual(['SIGTERM to leftover', 'SIGCONT to leftover']);
  processes.terminate();
  processes.terminate();
  expect(sent.filter((it) => it.endsWith('daemon'))).toEqual(['SIGTERM to daemon', 'SIGCONT to daemon']);
  time.advance(1_000);
  await processes.gone;
  expect(sent.at(-1)).toBe('SIGKILL to daemon');
});
