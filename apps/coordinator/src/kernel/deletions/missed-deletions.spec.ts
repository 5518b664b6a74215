import { mayHoldDeletedJobs } from './missed-deletions.js';

const setOf = (...ids: readonly string[]) => ({
  version: ids.length,
  members: ids.map((nodeId) => ({ nodeId, address: '', storageId: '', votes: true })),
});
const NEW_MEMBER = { nodeId: 'c2', joined: setOf('c1', 'c2') };
const REPLAYING = { appliedSlot: 5, members: undefined };
const FORGOTTEN = { deletions: { forgottenThroughOrder: 7 } };

describe('the history of a member that changes to a snapshot', () => {
  it('may hold deleted jobs if the member has not yet replayed the log up to its own joining', () => {
    expect(mayHoldDeletedJobs(NEW_MEMBER, REPLAYING, FORGOTTEN)).toBe(true);
  });

  it.each([
    ['no deletion was forgotten', NEW_MEMBER, REPLAYING, { deletions: { forgottenThroughOrder: 0 } }],
    ['the member is a founder', { nodeId: 'c1' }, REPLAYING, FORGOTTEN],
    ['the member has applied its joining', NEW_MEMBER, { appliedSlot: 9, members: setOf('c1', 'c2') }, FORGOTTEN],
    ['the member has lost its checkpoint', NEW_MEMBER, { appliedSlot: 0, members: undefined }, FORGOTTEN],
  ])('holds none if %s', (_when, identity, current, snapshot) => {
    expect(mayHoldDeletedJobs(identity, current, snapshot)).toBe(false);
  });
});
