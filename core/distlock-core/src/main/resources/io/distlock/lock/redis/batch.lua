-- Runs concurrent acquires and releases, each with the effect of its own script. No lock appears twice, so their order does not matter.
-- KEYS all queues, all records, all readers, all tokens, all beats; in each group, those of acquires come first
-- ARGV margin ms, number of acquires; for each call its owner and terms; for each acquire its holder
-- The terms are the other arguments of its own script, joined by spaces: lease ms, tokens, queue and share, or keep for ms
-- Returns for each call what its own script returns, or the text of its error

local KEYS, ARGV, call, try, format, sub, tonumber = KEYS, ARGV, redis.call, redis.pcall, string.format, string.sub, tonumber
local margin_ms, acquires, count = ARGV[1], ARGV[2] + 0, #KEYS / 5
local records, readers, tokens, holders = count, 2 * count, 3 * count, 2 + 2 * count
local ACQUIRE_TERMS = '(%d+) (%d+) (%d) (%d)'
local answers = {}

-- Usually no lock has a queue and all locks to acquire are free, which one command confirms.
local all_clear = call('EXISTS', unpack(KEYS, 1, records + acquires)) == 0

-- Free locks whose tokens are behind the clock. They share the time, and the numbers formatted from it.
if acquires > 0 then
  local time = call('TIME')
  local seconds, micros = time[1], time[2] + 0
  local now, last = seconds * 1000000 + micros, format('%s%06d', seconds, micros)
  local terms, lease_ms, token_ms, known_max, numbers
  for i = 1, acquires do
    if ARGV[2 * i + 2] ~= terms then
      terms = ARGV[2 * i + 2]
      local lease, wanted, _, share = string.match(terms, ACQUIRE_TERMS)
      wanted = wanted + 0
      lease_ms, token_ms, known_max = lease, format('%.0f', lease + margin_ms), now - wanted
      numbers = share == '0' and micros >= wanted
        and format('|%s%06d|', seconds, micros - wanted + 1) .. last .. '|' .. sub(last, 1, -4) .. '|'
    end
    local record, token = KEYS[records + i], KEYS[tokens + i]
    if numbers and (all_clear or call('EXISTS', record, KEYS[i]) == 0) then
      local previous = try('SET', token, last, 'PX', token_ms, 'GET')
      local known = tonumber(previous or 0)
      if known and known <= known_max then
        answers[i] = try('SET', record, ARGV[2 * i + 1] .. numbers .. ARGV[holders + i], 'PX', lease_ms).err or now
      elseif type(previous) == 'string' then
        -- The general case sets the expiry again. A value that it rejects stays until an operator deletes it.
        call('SET', token, previous)
      end
    end
  end
end

-- Own locks without a queue. They are deleted last: after its first write, a script may exceed maxmemory.
local garbage, size = {}, 0
for i = acquires + 1, count do
  if ARGV[2 * i + 2] == '0' and (all_clear or call('EXISTS', KEYS[i]) == 0) then
    local record, owner = KEYS[records + i], ARGV[2 * i + 1]
    local value = try('GET', record)
    if type(value) == 'string' and sub(value, 1, #owner + 1) == owner .. '|' then
      garbage[size + 1] = record
      garbage[size + 2] = KEYS[readers + i]
      answers[i], size = true, size + 2
    end
  end
end

-- All other calls, with the keys and arguments of their own scripts. Redis creates a script's functions on every run, so these are
-- created only on demand.
local function general_case(all_keys, all_args, count, acquires)
  local KEYS, ARGV
--include grant
--include prelude
--include take
--include give_up

  return function(i)
    KEYS = { all_keys[count + i], all_keys[3 * count + i], all_keys[i], all_keys[4 * count + i], all_keys[2 * count + i] }
    local context, owner, terms = context_of(1, all_args[1]), all_args[2 * i + 1], all_args[2 * i + 2]
    if i > acquires then
      return give_up(context, owner, tonumber(terms))
    end
    ARGV = { owner, string.match(terms, ACQUIRE_TERMS) }
    ARGV[6] = all_args[2 + 2 * count + i]
    return take(context, request_of(1))
  end
end

local run
for i = 1, count do
  if not answers[i] then
    run = run or general_case(KEYS, ARGV, count, acquires)
    -- An error is a string or a table with the field err, depending on the server's version.
    local _, answer = pcall(run, i)
    answers[i] = type(answer) == 'table' and answer.err or answer
  end
end

if size > 0 then
  local reply = try('DEL', unpack(garbage))
  local released = type(reply) == 'table' and reply.err or 1
  for i = acquires + 1, count do
    if answers[i] == true then
      answers[i] = released
    end
  end
end
return answers
