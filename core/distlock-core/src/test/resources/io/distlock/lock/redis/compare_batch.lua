-- Runs the same calls with their own scripts and as one batch, from the same states, and returns the differences.
-- The test prepends the functions acquire, release and batch, each with the parameters redis, KEYS and ARGV.
-- ARGV for each lock: state, call; acquires first
-- The scripts see a stopped clock, and expiry is recorded instead of applied, so the results must be identical.

local NOW, FAR = 1700000000003456, '99999999999999'
local ttl, hints

local function invoke(method, command, key, ...)
  local args = { ... }
  if command == 'TIME' then
    return { '1700000000', '3456' }
  elseif command == 'PUBLISH' then
    local id = string.match(args[1], '|(.*)|')
    hints[id] = (hints[id] or '') .. key .. ' ' .. args[1] .. ';'
    return 0
  elseif command == 'PTTL' then
    return redis.call('EXISTS', key) == 0 and -2 or tonumber(ttl[key] or -1)
  elseif command == 'PEXPIRE' then
    ttl[key] = args[1]
    return 1
  elseif command == 'SET' then
    local reply = method('SET', key, args[1], unpack(args, 4))
    if not (type(reply) == 'table' and reply.err) then
      ttl[key] = args[2] == 'PX' and args[3] or nil
    end
    return reply
  end
  return method(command, key, ...)
end

local server = {
  call = function(...) return invoke(redis.call, ...) end,
  pcall = function(...) return invoke(redis.pcall, ...) end,
  error_reply = redis.error_reply
}

local function queue(keys, owner, beat)
  redis.call('ZADD', keys[3], redis.call('ZCARD', keys[3]) + 1, owner)
  redis.call('HSET', keys[4], owner, beat)
end

local function share(keys, owner)
  redis.call('SET', keys[1], 'shared|7|1|reader')
  redis.call('ZADD', keys[5], FAR, owner)
end

-- A state is a combination of these.
local parts = {
  free = function() end,
  own = function(keys, me) redis.call('SET', keys[1], me .. '|5|7|1|me') end,
  offered = function(keys, me) redis.call('SET', keys[1], me .. '|0|0|1|') end,
  held = function(keys) redis.call('SET', keys[1], 'p2.other|5|7|1|other') end,
  heldByLongerName = function(keys, me) redis.call('SET', keys[1], me .. 'x|5|7|1|other') end,
  ownShare = share,
  shared = function(keys) share(keys, 'p2.other') end,
  expiredShare = function(keys, me)
    share(keys, me)
    redis.call('ZADD', keys[5], '1700000000003', me)
  end,
  staleReaders = function(keys) redis.call('ZADD', keys[5], 1, 'p2.other') end,
  queued = function(keys, me) queue(keys, me, FAR) end,
  waiter = function(keys) queue(keys, 'p3.waiter', FAR) end,
  waitingReader = function(keys) queue(keys, 'p3.reader', FAR .. 'r') end,
  deadWaiter = function(keys) queue(keys, 'p3.dead', '1') end,
  oldToken = function(keys) redis.call('SET', keys[2], '7') end,
  expiringToken = function(keys) server.call('SET', keys[2], '7', 'PX', '5') end,
  lastingToken = function(keys) server.call('SET', keys[2], '7', 'PX', '900000') end,
  recentToken = function(keys) redis.call('SET', keys[2], string.format('%.0f', NOW - 3)) end,
  futureToken = function(keys) redis.call('SET', keys[2], string.format('%.0f', NOW + 9e7)) end,
  lastToken = function(keys) redis.call('SET', keys[2], '9007199254740991') end,
  foreignToken = function(keys) redis.call('SET', keys[2], 'text') end,
  listToken = function(keys) redis.call('LPUSH', keys[2], 'item') end,
  foreignRecord = function(keys) redis.call('SET', keys[1], 'text') end,
  listRecord = function(keys) redis.call('LPUSH', keys[1], 'item') end,
  listQueue = function(keys) redis.call('LPUSH', keys[3], 'item') end
}

local locks, acquires = {}, 0
for i = 1, #ARGV / 2 do
  local record = 'distlock:{lock:' .. i .. '}'
  local lock = { id = 'lock:' .. i, state = ARGV[2 * i - 1], call = ARGV[2 * i], args = { 'p1.me' .. i } }
  lock.keys = { record, record .. ':token', record .. ':queue', record .. ':beat', record .. ':readers' }
  for number in string.gmatch(lock.call, '%d+') do
    table.insert(lock.args, number)
  end
  if string.match(lock.call, '^acquire') then
    acquires = acquires + 1
    table.insert(lock.args, 'holder|' .. i)
  end
  locks[i] = lock
end

local function prepare()
  ttl, hints = {}, {}
  for _, lock in ipairs(locks) do
    redis.call('DEL', unpack(lock.keys))
    for part in string.gmatch(lock.state, '%a+') do
      parts[part](lock.keys, lock.args[1])
    end
  end
end

local function content(key)
  local kind = redis.call('TYPE', key).ok
  if kind == 'none' then
    return '-'
  end
  local values = kind == 'string' and { redis.call('GET', key) }
    or kind == 'zset' and redis.call('ZRANGE', key, 0, -1, 'WITHSCORES')
    or kind == 'hash' and redis.call('HGETALL', key)
    or { kind }
  return table.concat(values, ',') .. ' for ' .. (ttl[key] or 'ever')
end

local function outcome(i, answer)
  local lock = locks[i]
  if i <= acquires and type(answer) == 'number' then
    answer = { 1, answer - lock.args[3] + 1, answer, 0 }
  end
  local words = {}
  if type(answer) == 'string' then
    words[1] = string.match(answer, 'WRONGTYPE') or answer
  else
    for n, number in ipairs(type(answer) == 'table' and answer or { answer }) do
      words[n] = string.format('%.0f', number)
    end
  end
  for _, key in ipairs(lock.keys) do
    table.insert(words, content(key))
  end
  return table.concat(words, ' / ') .. ' / ' .. (hints[lock.id] or '')
end

prepare()
local alone, keys, args = {}, {}, { '60000', tostring(acquires) }
for i, lock in ipairs(locks) do
  local _, answer = pcall(i <= acquires and acquire or release, server, lock.keys, { '60000', unpack(lock.args) })
  alone[i] = outcome(i, type(answer) == 'table' and answer.err or answer)
  for group, position in ipairs({ 3, 1, 5, 2, 4 }) do
    keys[(group - 1) * #locks + i] = lock.keys[position]
  end
  args[2 * i + 1], args[2 * i + 2] = lock.args[1], string.match(lock.call, ' (.*)')
  args[2 + 2 * #locks + i] = lock.args[6]
end

prepare()
local answers, differences = batch(server, keys, args), {}
for i, lock in ipairs(locks) do
  local batched = outcome(i, answers[i])
  if batched ~= alone[i] then
    table.insert(differences, lock.call .. ' on ' .. lock.state .. ': ' .. batched .. ' instead of ' .. alone[i])
  end
end
return differences
