-- KEYS record, token, queue, beat, readers
-- ARGV margin ms, owner, keep for ms
-- Answers 1 if the record was the owner's, else 0

-- A lock that nobody waits for, before the functions for all others are made.
if ARGV[3] == '0' then
  local value = redis.call('GET', KEYS[1])
  local is_own = value and string.sub(value, 1, #ARGV[2] + 1) == ARGV[2] .. '|'
  if value and not is_own and string.find(value, '^shared|%d+|%d+|') then
    -- The only reader owns the record until its lease ends.
    local readers, time = redis.call('ZRANGE', KEYS[5], 0, 1, 'WITHSCORES'), redis.call('TIME')
    is_own = #readers == 2 and readers[1] == ARGV[2] and tonumber(readers[2]) > time[1] * 1000 + time[2] / 1000
  end
  if is_own and redis.call('EXISTS', KEYS[3]) == 0 then
    redis.call('DEL', KEYS[1], KEYS[5])
    return 1
  end
end

--include grant
--include prelude
--include give_up

return give_up(context_of(1, ARGV[1]), ARGV[2], tonumber(ARGV[3]))
