// Lua scripts for the operations that must be atomic. All keys of a store share one hash tag, so that a Redis Cluster
// keeps them on one node.
//
// A full Redis judges a script by its first write: it refuses the script if that write needs memory, and otherwise lets
// it finish. So the scripts that make room begin with a deletion or an expiry.

/**
 * A Lua function that stores job records, which arrive in the format of `packRecords`. It also adds each job to two
 * sorted sets: `jobs`, ordered by id, and `finished`, ordered by finish time.
 */
const PUT = `
local function put(prefix, packed)
  local byId, byFinish, count, at = {}, {}, 0, 1
  local id, finishedAtMs, goesAtMs, bytes
  while at <= #packed do
    id, finishedAtMs, goesAtMs, bytes, at = struct.unpack('>sssI4c0', packed, at)
    redis.call('SET', prefix .. 'job:' .. id, bytes, 'PXAT', goesAtMs)
    byId[count + 1], byId[count + 2] = '0', id
    byFinish[count + 1], byFinish[count + 2] = finishedAtMs, id
    count = count + 2
    if count == 1000 or at > #packed then
      redis.call('ZADD', prefix .. 'jobs', unpack(byId, 1, count))
      redis.call('ZADD', prefix .. 'finished', unpack(byFinish, 1, count))
      count = 0
    end
  end
end
`;

/** Stores records. KEYS: the sorted set of job ids. ARGV: the key prefix, then the packed records. */
export const PUT_RECORDS = `${PUT}
put(ARGV[1], ARGV[2])
`;

/**
 * Copies a batch of job records into Redis, and advances the stored position, a marker of how far the copying has got.
 * If the stored position differs from the expected one, nothing is written. Returns the stored position after the call.
 * KEYS: the position's key. ARGV: key prefix, expected position, new position, packed records.
 */
export const FEED = `${PUT}
local position = redis.call('GET', KEYS[1]) or ''
if position ~= ARGV[2] then return position end
put(ARGV[1], ARGV[4])
redis.call('SET', KEYS[1], ARGV[3])
return ARGV[3]
`;

/**
 * Lists job records. For each job, returns its id, its `finishedAtMs` and the encoded record. KEYS: a
 * sorted set of job ids. ARGV: key prefix, the command that reads a range of ids, its start and end, limit, maxBytes.
 */
export const LIST_RECORDS = `
local found, bytes = {}, 0
for _, id in ipairs(redis.call(ARGV[2], KEYS[1], ARGV[3], ARGV[4], 'LIMIT', 0, ARGV[5])) do
  found[#found + 1] = id
  found[#found + 1] = redis.call('ZSCORE', ARGV[1] .. 'finished', id) or '0'
  local record = redis.call('GET', ARGV[1] .. 'job:' .. id)
  found[#found + 1] = record
  bytes = bytes + #(record or '')
  if bytes >= tonumber(ARGV[6]) then break end
end
return found
`;

/** Writes a blob, or deletes it if `bytes` is nil, and updates the total size of all blobs. */
const PUT_BLOB_FUNCTION = `
local function putBlob(prefix, name, bytes)
  local key = prefix .. 'blob:' .. name
  local addedBytes = #(bytes or '') - redis.call('STRLEN', key)
  if bytes then
    redis.call('SET', key, bytes)
    redis.call('ZADD', prefix .. 'blobs', 0, name)
  else
    redis.call('UNLINK', key)
    redis.call('ZREM', prefix .. 'blobs', name)
  end
  redis.call('INCRBY', prefix .. 'blobBytes', addedBytes)
end
`;

/**
 * Writes or deletes a blob. KEYS: the sorted set of blob names. ARGV: key prefix, name, and the blob's bytes (omitted
 * to delete it).
 */
export const PUT_BLOB = `${PUT_BLOB_FUNCTION}
putBlob(ARGV[1], ARGV[2], ARGV[3])
`;

/**
 * Deletes a batch of the oldest records, and returns how many it deleted. KEYS: the sorted set of jobs by finish time.
 * ARGV: key prefix, batch size, maxRecords, finishedBeforeMs, maxBlobBytes.
 */
export const PRUNE = `${PUT_BLOB_FUNCTION}
local prefix = ARGV[1]
local surplus = redis.call('ZCARD', KEYS[1]) - ARGV[3]
local oldest = redis.call('ZRANGE', KEYS[1], 0, ARGV[2] - 1, 'WITHSCORES')
for at = 1, #oldest, 2 do
  local id = oldest[at]
  local tooMuch = tonumber(redis.call('GET', prefix .. 'blobBytes') or '0') > tonumber(ARGV[5])
  if (at - 1) / 2 >= surplus and not tooMuch and tonumber(oldest[at + 1]) >= tonumber(ARGV[4]) then return (at - 1) / 2 end
  redis.call('UNLINK', prefix .. 'job:' .. id)
  redis.call('ZREM', prefix .. 'jobs', id)
  redis.call('ZREM', prefix .. 'due', id)
  redis.call('ZREM', KEYS[1], id)
  for _, name in ipairs(redis.call('ZRANGEBYLEX', prefix .. 'blobs', '[' .. id .. '/', '(' .. id .. '0')) do putBlob(prefix, name) end
end
return #oldest / 2
`;

/**
 * Stores notes about records, and gives the records that exist the current lifetime.
 * KEYS: the sorted set of jobs by due time. ARGV: key prefix, the lifetime of a record in
 * milliseconds, and a JSON list with an id, a parent's id and a due time for each job. An empty text means none.
 */
export const PUT_NOTES = `
for _, note in ipairs(cjson.decode(ARGV[3])) do
  local id, parent, dueAtMs = note[1], note[2], note[3]
  local finishedAtMs = redis.call('ZSCORE', ARGV[1] .. 'finished', id)
  if finishedAtMs then redis.call('PEXPIREAT', ARGV[1] .. 'job:' .. id, string.format('%.0f', finishedAtMs + ARGV[2])) end
  if parent ~= '' then
    redis.call('ZADD', ARGV[1] .. 'children:' .. parent, 0, id)
    redis.call('PEXPIRE', ARGV[1] .. 'children:' .. parent, ARGV[2])
  end
  if dueAtMs == '' then redis.call('ZREM', KEYS[1], id) else redis.call('ZADD', KEYS[1], dueAtMs, id) end
end
`;

/** Returns the sections of INFO about evictions. The key in KEYS makes a Cluster ask the node that has the store. */
export const EVICTION_INFO = `
return redis.call('INFO', 'memory') .. redis.call('INFO', 'stats')
`;

/**
 * Deletes records with their blobs and their children's records, until it has deleted a batch. Children go first, so a
 * later call continues where this one stops. Returns how many of the given jobs are done. KEYS: the sorted set of job
 * ids. ARGV: key prefix, batch size, then the ids.
 */
export const DELETE_RECORDS = `${PUT_BLOB_FUNCTION}
local prefix, left = ARGV[1], tonumber(ARGV[2])
local function delete(id)
  local children = prefix .. 'children:' .. id
  while left > 0 do
    local child = redis.call('ZRANGE', children, 0, 0)[1]
    if not child then
      redis.call('UNLINK', prefix .. 'job:' .. id)
      for _, list in ipairs({'jobs', 'finished', 'due'}) do redis.call('ZREM', prefix .. list, id) end
      for _, name in ipairs(redis.call('ZRANGEBYLEX', prefix .. 'blobs', '[' .. id .. '/', '(' .. id .. '0')) do putBlob(prefix, name) end
      left = left - 1
      return true
    end
    if delete(child) then redis.call('ZREM', children, child) end
  end
  return false
end
for at = 3, #ARGV do
  if not delete(ARGV[at]) then return at - 3 end
end
return #ARGV - 2
`;
