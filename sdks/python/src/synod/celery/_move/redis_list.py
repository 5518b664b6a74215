"""Takes batches of messages out of one list on Redis, in steps after each of which the mover may be killed.

The messages stay in their list until Synod has them. Before a batch is submitted, a claim beside the list records its
messages and an idempotency key. A list has one claim at a time, and any mover that finds a claim finishes that batch
first, under the same key. So no lock is needed, and none has to expire after a kill.
"""

import hashlib
import json
import uuid
from dataclasses import dataclass
from datetime import timedelta
from typing import Any

from synod.celery._move.redis_broker import RedisBroker
from synod.celery._move.redis_messages import parse, task_id_of

CLAIM_LIFETIME = timedelta(days=7)
"""As long as the cluster can remember an idempotency key."""

# Returns the oldest messages after the ARGV[1] oldest ones: at most ARGV[2], and no more once they have ARGV[3] bytes.
_READ = """
local messages, bytes = {}, 0
while #messages < tonumber(ARGV[2]) and bytes < tonumber(ARGV[3]) do
  local message = redis.call('LINDEX', KEYS[1], -(ARGV[1] + #messages + 1))
  if not message then break end
  table.insert(messages, message)
  bytes = bytes + #message
end
return messages
"""
# Stores the claim ARGV[1], unless there is one, or unless a message is no longer where it was read.
_CLAIM = """
if redis.call('EXISTS', KEYS[2]) == 1 then return 0 end
for i = 3, #ARGV, 2 do
  if redis.call('LINDEX', KEYS[1], ARGV[i]) ~= ARGV[i + 1] then return 0 end
end
redis.call('SET', KEYS[2], ARGV[1], 'EX', ARGV[2])
return 1
"""
# Deletes the claim ARGV[1] and its messages, and returns the positions of those that were gone. Removing each message
# by its value would search all messages that stay, so those that are in place are marked and removed together.
_REMOVE = """
if redis.call('GET', KEYS[2]) ~= ARGV[1] then return nil end
redis.call('DEL', KEYS[2])
local mark, marked, shifted, gone = 'synod-move:removed', 0, {}, {}
for i = 2, #ARGV, 2 do
  if redis.call('LINDEX', KEYS[1], ARGV[i]) == ARGV[i + 1] then
    redis.call('LSET', KEYS[1], ARGV[i], mark)
    marked = marked + 1
  else
    table.insert(shifted, i)
  end
end
if marked > 0 then redis.call('LREM', KEYS[1], -marked, mark) end
for _, i in ipairs(shifted) do
  if redis.call('LREM', KEYS[1], -1, ARGV[i + 1]) == 0 then table.insert(gone, tonumber(ARGV[i])) end
end
return gone
"""


@dataclass(frozen=True)
class Entry:
    position: int
    """The index in the list, from -1 for the oldest message. Senders don't change it, since they push at the head."""
    stored: bytes

    @property
    def digest(self) -> str:
        return hashlib.sha256(self.stored).hexdigest()[:32]


@dataclass(frozen=True, kw_only=True)
class Claim:
    record: bytes
    idempotency_key: str
    entries: list[Entry]

    @property
    def task_ids(self) -> set[str]:
        """Includes the tasks that a worker has taken since the claim was stored."""
        return set(json.loads(self.record)["task_ids"])


class RedisList:
    def __init__(self, broker: RedisBroker, name: str) -> None:
        self._client = broker.client
        self._key = broker.key(name)
        self._claim_key = broker.key(f"synod-move:claim:{name}")

    def read(self, *, skip: int, max_count: int, max_bytes: int) -> list[Entry]:
        """Returns the oldest messages after the `skip` oldest, and leaves them in the list."""
        messages = self._client.eval(_READ, 1, self._key, skip, max_count, max_bytes)
        return [Entry(-(skip + number), stored) for number, stored in enumerate(messages, start=1)]

    def claim(self, entries: list[Entry]) -> Claim | None:
        """Returns None if another mover was first."""
        key = f"synod-move:{uuid.uuid4()}"
        fields = {
            "key": key,
            "depth": -entries[-1].position,
            "digests": [entry.digest for entry in entries],
            "task_ids": [task_id_of(parse(entry.stored)) for entry in entries],
        }
        record = json.dumps(fields).encode()
        if not self._run(_CLAIM, [record, int(CLAIM_LIFETIME.total_seconds())], entries):
            return None
        return Claim(record=record, idempotency_key=key, entries=entries)

    def unfinished_claim(self) -> Claim | None:
        """Returns the claim of a killed or concurrent mover, with those of its messages that no worker has taken."""
        if (record := self._client.get(self._claim_key)) is None:
            return None
        fields = json.loads(record)
        digests = set(fields["digests"])
        entries = []
        for number, stored in enumerate(reversed(self._client.lrange(self._key, -fields["depth"], -1)), start=1):
            entry = Entry(-number, stored)
            if entry.digest in digests:
                digests.remove(entry.digest)
                entries.append(entry)
        return Claim(record=record, idempotency_key=fields["key"], entries=entries)

    def remove(self, claim: Claim) -> list[Entry] | None:
        """Ends the claim. Returns the messages that a worker has taken, or None if another mover was first."""
        gone = self._run(_REMOVE, [claim.record], claim.entries)
        return None if gone is None else [entry for entry in claim.entries if entry.position in gone]

    def release(self, claim: Claim) -> bool:
        """Ends the claim, and leaves its messages in the list. Returns False if another mover was first."""
        return self._run(_REMOVE, [claim.record], []) is not None

    def _run(self, script: str, arguments: list[object], entries: list[Entry]) -> Any:
        pairs = [value for entry in entries for value in (entry.position, entry.stored)]
        return self._client.eval(script, 2, self._key, self._claim_key, *arguments, *pairs)
