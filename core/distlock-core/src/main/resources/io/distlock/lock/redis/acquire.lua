-- KEYS record, token, queue, beat, readers
-- ARGV margin ms, owner, lease ms, tokens, queue (1 or 0), share (1 or 0), holder
-- Answers {1, first token, last token, contended} or {0, retry after ms}, or the last token alone for a lock that was free

--include grant

-- A lock that is free and that nobody waits for, before the functions for all others are made.
if ARGV[6] == '0' and redis.call('EXISTS', KEYS[1], KEYS[3]) == 0 then
  return grant(KEYS[1], KEYS[2], ARGV[1], ARGV[2], ARGV[3], ARGV[4], ARGV[7])
end

-- The same for the first reader, with the effect of grant_shared.
if ARGV[6] == '1' and redis.call('EXISTS', KEYS[1], KEYS[3], KEYS[5]) == 0 then
  local time, known = redis.call('TIME'), redis.call('GET', KEYS[2])
  local now = time[1] * 1000000 + time[2]
  local token, now_ms, wanted = tonumber(known or now), math.floor(now / 1000), ARGV[3] + ARGV[1]
  if token then
    redis.call('SET', KEYS[1], string.format('shared|%.0f|%.0f|', token, now_ms) .. ARGV[7], 'PX', ARGV[3])
    local left = redis.call('PTTL', KEYS[2])
    if not known then
      remember_token(KEYS[2], ARGV[1], token, ARGV[3], now)
    elseif left >= 0 and left < wanted then
      redis.call('PEXPIRE', KEYS[2], string.format('%.0f', wanted))
    end
    redis.call('ZADD', KEYS[5], string.format('%.0f', now_ms + ARGV[3]), ARGV[2])
    redis.call('PEXPIRE', KEYS[5], ARGV[3])
    return { 1, token, token, 0 }
  end
end

--include prelude
--include take

return take(context_of(1, ARGV[1]), request_of(2))
