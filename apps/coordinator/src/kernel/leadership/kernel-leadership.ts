import type { Timers } from '@synod/base';
import { equalBallots } from '@synod/consensus';
import type { Component } from '../components/component.js';
import type { KernelLeadership } from '../kernel.js';
import type { Replication } from '../replica/replication.js';
import { LinkBroken } from './leader-link.js';

/** Builds the interface through which the coordinator's features learn about and reach the current leader. */
export function kernelLeadership(
  { host, board, link, levelGate }: Pick<Replication, 'host' | 'board' | 'link' | 'levelGate'>,
  timers: Timers,
  component: Component,
): KernelLeadership {
  return {
    get serving() {
      return host.serving && levelGate.isOpen;
    },
    get leader() {
      return board.current?.leader;
    },
    link,
    onChange: (listener) => {
      const notify = component.guard(() => {
        const { current } = board;
        if (current !== undefined) listener({ ...current, serving: current.serving && levelGate.isOpen });
      });
      board.onChange(notify);
      void levelGate.opened.then(notify);
    },
    nextChange: () => board.nextChange(timers),
    confirm: () => host.read(),
    confirmBallot: async () => {
      const before = host.leadership;
      await host.read();
      const after = host.leadership;
      if (before === undefined || after === undefined || !equalBallots(after.ballot, before.ballot)) {
        throw new LinkBroken('leadership changed');
      }
      return before.ballot;
    },
  };
}
