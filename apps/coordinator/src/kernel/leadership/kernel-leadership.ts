import type { Timers } from '@synod/base';
import { equalBallots } from '@synod/consensus';
import type { Component } from '../components/component.js';
import type { KernelLeadership } from '../kernel.js';
import type { Replication } from '../replica/replication.js';
import { LinkBroken } from './leader-link.js';

/** Builds the interface through which the coordinator's features learn about and reach the current leader. */
export function kernelLeadership(
  { host, board, link }: Pick<Replication, 'host' | 'board' | 'link'>,
  timers: Timers,
  component: Component,
): KernelLeadership {
  return {
    get serving() {
      return host.serving;
    },
    get leader() {
      return board.current?.leader;
    },
    link,
    onChange: (listener) => board.onChange(component.guard(listener)),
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
