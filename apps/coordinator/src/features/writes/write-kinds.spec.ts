import { services } from '@synod/wire';
import { WRITE_KINDS } from './write-kinds.js';

/** The writes that have no identity, by the reason why they need none or can have none. */
const EXEMPT_WRITES: Readonly<Record<string, readonly string[]>> = {
  'the answer is a secret, which must not be stored': [
    'createToken',
    'bootstrapToken',
    'inviteMember',
    'beginSignIn',
    'finishSignIn',
    'exchangeToken',
  ],
  'it ends the session that a repeat would need, and a session never comes back': ['signOut'],
  'equal content is stored once': ['uploadBundle', 'uploadValue', 'uploadValues', 'uploadAttemptValue'],
  'it changes the members or the leader, which no command of the state machine does': [
    'transferLeadership',
    'removeMember',
  ],
  "it sets the time to the members' clocks as they are then": ['resetTime'],
  'it leaves only an audit record, or nothing': ['makeBackup', 'testNotification'],
  'it carries the incarnation of its process': ['registerNode', 'deregisterNode'],
};

/** Workers' commands carry fencing tokens, and members' commands have client sessions. */
const EXEMPT_SERVICES = ['AgentService', 'PaxosService'];
const SUBMISSIONS = ['submitJob', 'submitJobs', 'submitStream'];
const READ = /^(get|list|count|explain|plan|check|preview|show|simulate|watch|download)[A-Z]/;

it('each RPC is a read, a write with an identity, or a write that is exempt for a reason', () => {
  const writes = Object.entries(services)
    .filter(([name]) => !EXEMPT_SERVICES.includes(name))
    .flatMap(([, { service }]) => Object.keys(service))
    .map((method) => method.charAt(0).toLowerCase() + method.slice(1))
    .filter((rpc) => !READ.test(rpc));
  const known = [...Object.keys(WRITE_KINDS), ...SUBMISSIONS, ...Object.values(EXEMPT_WRITES).flat()];
  expect(writes.toSorted()).toEqual(known.toSorted());
});
