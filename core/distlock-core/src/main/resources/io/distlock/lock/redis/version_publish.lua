-- KEYS version, mark
-- ARGV margin ms, owner
-- Answers 1 published, 0 not marked by this owner

--include version

if redis.call('GET', MARK) ~= ARGV[2] then
  return 0
end
local version = known()
redis.call('DEL', MARK)
if version and version % 2 == 1 then
  keep(advance(), 0)
end
return 1
