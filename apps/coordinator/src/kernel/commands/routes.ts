import type { LeaderLink } from '../leadership/leader-link.js';
import type { CommandRoute } from './command-route.js';
import type { LeaderProposals } from './leader-proposals.js';

/** The leader's route: commands go straight into the local log. */
export function ownLogRoute(proposals: LeaderProposals): CommandRoute {
  return {
    send: (commands, told) => {
      proposals.submit(commands, told);
    },
  };
}

/** The gRPC status with which an overloaded leader reports that it proposed no command of a batch. */
export const RESOURCE_EXHAUSTED = 8;

/** A follower's route: commands are forwarded to the leader. */
export function leaderLinkRoute(link: LeaderLink): CommandRoute {
  return {
    send: (commands, told) => {
      link.sendCommands(commands).then(
        ({ error }) => {
          if (!error) told('applied');
          else told(error.code === RESOURCE_EXHAUSTED ? 'shed' : 'unknown');
        },
        () => {
          told('unknown');
        },
      );
    },
  };
}
