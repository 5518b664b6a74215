import type { LeaderLink } from '../leadership/leader-link.js';
import type { CommandRoute } from './command-route.js';
import type { LeaderProposals } from './leader-proposals.js';
import { encoded } from './outgoing-command.js';

/** Returns the way to propose commands while this node is the leader: directly to its own log. */
export function ownLogRoute(proposals: LeaderProposals): CommandRoute {
  return {
    send: (commands, onOutcome) => {
      proposals.submit(commands, onOutcome);
    },
  };
}

/** The gRPC status code with which an overloaded leader refuses a whole batch of forwarded commands. */
export const RESOURCE_EXHAUSTED = 8;

/** Returns the way to propose commands while this node is a follower: by forwarding them to the leader. */
export function leaderLinkRoute(link: LeaderLink): CommandRoute {
  return {
    send: (commands, onOutcome) => {
      link.sendCommands(commands.map(encoded)).then(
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
