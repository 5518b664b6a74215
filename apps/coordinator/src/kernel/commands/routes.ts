import type { LeaderLink } from '../leadership/leader-link.js';
import type { CommandRoute } from './command-route.js';
import type { LeaderProposals } from './leader-proposals.js';

/** The leader's route: commands go straight into the local log. */
export function ownLogRoute(proposals: LeaderProposals): CommandRoute {
  return {
    send: (commands, onOutcome) => {
      proposals.submit(commands, onOutcome);
    },
  };
}

/** The gRPC status with which an overloaded leader reports that it proposed no command of a batch. */
export const RESOURCE_EXHAUSTED = 8;

/** A follower's route: commands are forwarded to the leader. */
export function leaderLinkRoute(link: LeaderLink): CommandRoute {
  return {
    send: (commands, onOutcome) => {
      link.sendCommands(commands).then(
        ({ error }) => {
          if (!error) onOutcome('applied');
          else onOutcome(error.code === RESOURCE_EXHAUSTED ? 'shed' : 'unknown');
        },
        () => {
          onOutcome('unknown');
        },
      );
    },
  };
}
