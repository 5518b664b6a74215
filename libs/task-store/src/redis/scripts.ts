// What must happen as one, as scripts that run in Redis. All keys of a store have one hash tag, so that a Redis Cluster has them in one place.

/** Puts the records that `packRecords` has made one argument of, and adds them to both lists. */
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

/** KEYS: the job list. ARGV: prefix, then the records. */
export const PUT_RECORDS = `${PUT}
put(ARGV[1], ARGV[2])
`;

/**
 * KEYS: the position. ARGV: prefix, the position that the records follow, the position behind them, then the records. Returns the position behind
 * it: where it was another one than expected, nothing is written.
 */
export const FEED = `${PUT}
local position = redis.call('GET', KEYS[1]) or ''
if position ~= ARGV[2] then return position end
put(ARGV[1], ARGV[4])
redis.call('SET', KEYS[1], ARGV[3])
return ARGV[3]
`;

/** KEYS: the job list. ARGV: prefix, the upper end of the range, the number. Returns id, finishedAtMs and bytes of each. */
export const LIST_RECORDS = `
local found = {}
for _, id in ipairs(redis.call('ZREVRANGEBYLEX', KEYS[1], ARGV[2], '-', 'LIMIT', 0, ARGV[3])) do
  found[#found + 1] = id
  found[#found + 1] = redis.call('ZSCORE', ARGV[1] .. 'finished', id) or '0'
  found[#found + 1] = redis.call('GET', ARGV[1] .. 'job:' .. id)
end
return found
`;

/** Writes or, without bytes, deletes a blob, and counts its bytes. */
const PUT_BLOB_FUNCTION = `
local function putBlob(prefix, name, bytes)
  local key = prefix .. 'blob:' .. name
  redis.call('INCRBY', prefix .. 'blobBytes', #(bytes or '') - redis.call('STRLEN', key))
  if bytes then
    redis.call('SET', key, bytes)
    redis.call('ZADD', prefix .. 'blobs', 0, name)
  else
    redis.call('UNLINK', key)
    redis.call('ZREM', prefix .. 'blobs', name)
  end
end
`;

/** KEYS: the blob list. ARGV: prefix, name, and its bytes unless it is to go. */
export const PUT_BLOB = `${PUT_BLOB_FUNCTION}
putBlob(ARGV[1], ARGV[2], ARGV[3])
`;

/** KEYS: the list by finish. ARGV: prefix, records at once, maxRecords, finishedBeforeMs, maxBlobBytes. Returns how many went. */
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
  redis.call('ZREM', KEYS[1], id)
  for _, name in ipairs(redis.call('ZRANGEBYLEX', prefix .. 'blobs', '[' .. id .. '/', '(' .. id .. '0')) do putBlob(prefix, name) end
end
return #oldest / 2
`;
