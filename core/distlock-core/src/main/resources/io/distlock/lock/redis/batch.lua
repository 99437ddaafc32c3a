-- Runs concurrent acquires and releases, each with the effect of its own script. No lock appears twice, so their order does not matter.
-- KEYS for each call, acquires first: record, token, queue, beat, readers
-- ARGV margin ms, number of acquires, then for each call the arguments of acquire or release without the margin
-- Returns for each call what its own script returns, or the text of its error

local KEYS, ARGV, try, format = KEYS, ARGV, redis.pcall, string.format
local margin_ms, acquires, count = ARGV[1], tonumber(ARGV[2]), #KEYS / 5
local answers = {}

local function first_arg(i)
  return i <= acquires and 6 * i - 3 or 4 * acquires + 2 * i + 1
end

-- Usually all locks to acquire are free and no lock has a queue, which one command confirms.
local obstacles = {}
for i = 1, count do
  obstacles[i] = KEYS[5 * i - 2]
end
for i = 1, acquires do
  obstacles[count + i] = KEYS[5 * i - 4]
end
local all_clear = redis.call('EXISTS', unpack(obstacles)) == 0

-- Free locks whose tokens are behind the clock. They share the time, and the numbers formatted from it.
if acquires > 0 then
  local time = redis.call('TIME')
  local now = time[1] * 1000000 + time[2]
  local last = format('%.0f', now)
  local lease_ms, token_ms, tokens, known_max, numbers
  for i = 1, acquires do
    local arg, record, token = first_arg(i), KEYS[5 * i - 4], KEYS[5 * i - 3]
    if ARGV[arg + 4] == '0' and (all_clear or redis.call('EXISTS', record, KEYS[5 * i - 2]) == 0) then
      if ARGV[arg + 1] ~= lease_ms then
        lease_ms = ARGV[arg + 1]
        token_ms = format('%.0f', lease_ms + margin_ms)
      end
      if ARGV[arg + 2] ~= tokens then
        tokens = ARGV[arg + 2]
        known_max = now - tokens
        numbers = format('|%.0f|%s|%.0f|', known_max + 1, last, math.floor(now / 1000))
      end
      local known = tonumber(try('GET', token) or 0)
      if known and known <= known_max then
        answers[i] = try('SET', token, last, 'PX', token_ms).err
          or try('SET', record, ARGV[arg] .. numbers .. ARGV[arg + 5], 'PX', lease_ms).err
          or now
      end
    end
  end
end

-- Own locks without a queue. They are deleted last: after its first write, a script may exceed maxmemory.
local released, garbage = {}, {}
for i = acquires + 1, count do
  local arg, record = first_arg(i), KEYS[5 * i - 4]
  if ARGV[arg + 1] == '0' and (all_clear or redis.call('EXISTS', KEYS[5 * i - 2]) == 0) then
    local value, owner = try('GET', record), ARGV[arg]
    if type(value) == 'string' and string.sub(value, 1, #owner + 1) == owner .. '|' then
      local n = #released + 1
      released[n], garbage[2 * n - 1], garbage[2 * n] = i, record, KEYS[5 * i]
      answers[i] = 1
    end
  end
end

-- All other calls. Redis creates a script's functions on every run, so these are created only on demand.
local function general_case()
--include grant
--include prelude
--include take
--include give_up

  return function(i)
    local context, arg = context_of(5 * i - 4, margin_ms), first_arg(i)
    if i <= acquires then
      return take(context, request_of(arg))
    end
    return give_up(context, ARGV[arg], tonumber(ARGV[arg + 1]))
  end
end

local run
for i = 1, count do
  if not answers[i] then
    run = run or general_case()
    -- An error is a string or a table with the field err, depending on the server's version.
    local _, answer = pcall(run, i)
    answers[i] = type(answer) == 'table' and answer.err or answer
  end
end

if #released > 0 then
  local reply = try('DEL', unpack(garbage))
  if type(reply) == 'table' then
    for _, i in ipairs(released) do
      answers[i] = reply.err
    end
  end
end
return answers
