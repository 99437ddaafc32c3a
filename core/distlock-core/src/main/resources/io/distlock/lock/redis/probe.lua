-- KEYS short-lived keys of different slots, which the caller then deletes one by one
-- Returns 1

for i = 1, #KEYS do
  redis.call('SET', KEYS[i], '', 'PX', 60000)
end
return 1
