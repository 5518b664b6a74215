// The steps of a move that must be atomic on Redis. BullMQ's own methods can't add a job with its counters or a numeric
// id, or remove a job only if it is unchanged. Each script gets the start of the queue's keys, and a request as JSON.

/** The journal's key after the queue's prefix. BullMQ takes no key under `meta:` for an orphaned job. */
export const JOURNAL_KEY = 'meta:synod-move';
/** The field of a job's hash that keeps its limit key while the job is on Redis. */
const LIMIT_KEY_FIELD = 'synodLimitKey';

const COMMON = `
local call = redis.call
local prefix = KEYS[1]
local journalKey = prefix .. '${JOURNAL_KEY}'
local request = cjson.decode(ARGV[1])

local function hasToken(token)
  return (call('HGET', journalKey, 'token') or '') == token
end

-- Returns a hash of everything that a producer or a worker can change in a waiting job.
local function fingerprintOf(id)
  local values = call('HMGET', prefix .. id, 'name', 'data', 'opts', 'timestamp', 'priority', 'progress',
    'processedOn', 'atm', 'ats', 'attemptsMade', 'parentKey')
  table.insert(values, call('LINDEX', prefix .. id .. ':logs', -1))
  table.insert(values, call('ZSCORE', prefix .. 'delayed', id))
  return redis.sha1hex(cjson.encode(values))
end

-- Returns the place of each job that waits. A list is read once, from its oldest job up to the last one that is wanted.
-- BullMQ 5 keeps the jobs of a paused queue in the list 'paused'.
local function locate(ids)
  local places, wanted, wantedCount = {}, {}, 0
  for _, id in ipairs(ids) do
    if call('EXISTS', prefix .. id) == 1 then
      if call('ZSCORE', prefix .. 'delayed', id) then
        places[id] = { set = 'delayed' }
      elseif call('ZSCORE', prefix .. 'prioritized', id) then
        places[id] = { set = 'prioritized' }
      elseif not wanted[id] then
        wanted[id] = true
        wantedCount = wantedCount + 1
      end
    end
  end
  for _, list in ipairs({ 'paused', 'wait' }) do
    local last = call('LLEN', prefix .. list) - 1
    while wantedCount > 0 and last >= 0 do
      local first = math.max(0, last - 999)
      for position, id in ipairs(call('LRANGE', prefix .. list, first, last)) do
        if wanted[id] then
          wanted[id] = nil
          wantedCount = wantedCount - 1
          places[id] = { list = list, index = first + position - 1 }
        end
      end
      last = first - 1
    end
  end
  return places
end
`;

/** Describes the jobs of `ids` that still wait, until it has seen `maxBytes`. It changes nothing. */
const READ = `
local places = locate(request.ids)
local jobs, bytes, examined = {}, 0, 0
for _, id in ipairs(request.ids) do
  if bytes > request.maxBytes then break end
  examined = examined + 1
  if places[id] then
    local key = prefix .. id
    local job = {
      id = id,
      fingerprint = fingerprintOf(id),
      delayedScore = call('ZSCORE', prefix .. 'delayed', id) or nil,
      limitKey = call('HGET', key, '${LIMIT_KEY_FIELD}') or nil,
      hasChildren = call('EXISTS', key .. ':dependencies', key .. ':processed', key .. ':failed', key .. ':unsuccessful') > 0,
    }
    local deduplicationId = call('HGET', key, 'deid')
    if deduplicationId and call('GET', prefix .. 'de:' .. deduplicationId) == id then
      job.deduplicationTtlMs = call('PTTL', prefix .. 'de:' .. deduplicationId)
      job.hasKeptJob = call('EXISTS', prefix .. 'dn:' .. deduplicationId) == 1
    end
    local logs = call('LRANGE', key .. ':logs', 0, -1)
    if #logs > 0 then job.logs = logs end
    local text = cjson.encode(job)
    table.insert(jobs, text)
    bytes = bytes + #text + call('HSTRLEN', key, 'data') + call('HSTRLEN', key, 'stacktrace')
  end
end
return { examined, call('GET', prefix .. 'id') or '0', jobs }
`;

/** Records the batch in the second argument as on its way to Synod. Returns 0 if another mover has come first. */
const OPEN = `
if not hasToken(request.lastToken) then return 0 end
call('HSET', journalKey, 'token', request.token, 'queue', request.queue, 'inbound', ARGV[2])
return 1
`;

/**
 * Adds the jobs whose ids are free, and records them in the journal. Returns for each job what is taken, or ''. Returns 0
 * if another mover has come first.
 */
const ADD = `
local function conflictOf(job)
  if call('EXISTS', prefix .. job.id) == 1 then return 'idTaken' end
  if job.deduplicationId then
    local key = prefix .. 'de:' .. job.deduplicationId
    local holder = call('GET', key)
    if holder and holder ~= job.id and (call('PTTL', key) > 0 or call('EXISTS', prefix .. holder) == 1) then
      return 'deduplicationIdTaken'
    end
  end
  return ''
end

local function enqueue(job)
  if job.dueMs then
    -- The low 12 bits of the score keep the order of jobs that are due at the same time.
    local lowest = tonumber(job.dueMs) * 4096
    local highest = lowest + 4095
    local last = call('ZREVRANGEBYSCORE', prefix .. 'delayed', highest, lowest, 'WITHSCORES', 'LIMIT', 0, 1)[2]
    call('ZADD', prefix .. 'delayed', last and math.min(highest, last + 1) or lowest, job.id)
  elseif job.priority > 0 then
    call('ZADD', prefix .. 'prioritized', job.priority * 2 ^ 32 + call('INCR', prefix .. 'pc') % 2 ^ 32, job.id)
  else
    call('LPUSH', prefix .. (call('EXISTS', prefix .. 'paused') == 1 and 'paused' or 'wait'), job.id)
  end
end

local function store(job)
  call('HSET', prefix .. job.id, unpack(job.fields))
  if job.limitKey then call('HSET', prefix .. job.id, '${LIMIT_KEY_FIELD}', job.limitKey) end
  for _, row in ipairs(job.logs) do call('RPUSH', prefix .. job.id .. ':logs', row) end
  if job.deduplicationId then
    call('SET', prefix .. 'de:' .. job.deduplicationId, job.id)
    if job.ttlMs then call('PEXPIRE', prefix .. 'de:' .. job.deduplicationId, job.ttlMs) end
  end
end

local conflicts, copies = {}, {}
if request.dryRun then
  for _, job in ipairs(request.jobs) do table.insert(conflicts, conflictOf(job)) end
  return conflicts
end
if not hasToken(request.lastToken) then return 0 end
if tonumber(request.lastGeneratedId) > tonumber(call('GET', prefix .. 'id') or '0') then
  call('SET', prefix .. 'id', request.lastGeneratedId)
end
for _, job in ipairs(request.jobs) do
  local conflict = conflictOf(job)
  table.insert(conflicts, conflict)
  if conflict == '' then
    store(job)
    enqueue(job)
    table.insert(copies, { id = job.id, fingerprint = fingerprintOf(job.id), original = job.original })
  end
end
call('HSET', journalKey, 'token', request.token, 'queue', request.queue)
if #copies > 0 then
  call('HSET', journalKey, 'outbound', cjson.encode(copies))
  -- The marker wakes a worker, which then finds the jobs that are due, and the time of the next one.
  call('ZADD', prefix .. 'marker', 0, '0')
end
return conflicts
`;

/**
 * Ends the journal's `step`, and removes those of `jobs` that still wait unchanged. The copies of the others become the
 * step `surplus`. Returns how many jobs it has removed. Does nothing if another mover has ended the step.
 */
const SETTLE = `
if not hasToken(request.token) or call('HEXISTS', journalKey, request.step) == 0 then return 0 end
local ids = {}
for _, job in ipairs(request.jobs) do table.insert(ids, job.id) end
local places = locate(ids)
-- No job has this id, so it can mark the entries that one command then removes from a list.
local REMOVED = '${JOURNAL_KEY}'
local marked, surplus, removed = {}, {}, 0
for _, job in ipairs(request.jobs) do
  local place = places[job.id]
  if place and fingerprintOf(job.id) == job.fingerprint then
    if place.set then
      call('ZREM', prefix .. place.set, job.id)
    else
      call('LSET', prefix .. place.list, place.index, REMOVED)
      marked[place.list] = (marked[place.list] or 0) + 1
    end
    local deduplicationId = call('HGET', prefix .. job.id, 'deid')
    if deduplicationId and not job.keepsTtl and call('GET', prefix .. 'de:' .. deduplicationId) == job.id then
      call('DEL', prefix .. 'de:' .. deduplicationId)
    end
    call('DEL', prefix .. job.id, prefix .. job.id .. ':logs')
    removed = removed + 1
  elseif job.copyId then
    table.insert(surplus, job.copyId)
  end
end
for list, count in pairs(marked) do call('LREM', prefix .. list, -count, REMOVED) end
call('HDEL', journalKey, request.step)
if #surplus > 0 then call('HSET', journalKey, 'surplus', cjson.encode(surplus)) end
return removed
`;

/** Returns 1 if Redis has a trace of the queue. Not every queue has the key `meta`. */
const EXISTS = `
return math.min(1, call('EXISTS', prefix .. 'meta', prefix .. 'id', prefix .. 'repeat', journalKey))
`;

export const SCRIPTS = {
  synodMoveRead: COMMON + READ,
  synodMoveOpen: COMMON + OPEN,
  synodMoveAdd: COMMON + ADD,
  synodMoveSettle: COMMON + SETTLE,
  synodMoveExists: COMMON + EXISTS,
};
