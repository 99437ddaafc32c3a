-- Shared by the scripts of one version. Keys: version, mark. An even version is stable, an odd one is marked by the owner in
-- the other key, whose time to live is the lease.

local VERSION, MARK = KEYS[1], KEYS[2]
local MARGIN_MS = tonumber(ARGV[1])

local time = redis.call('TIME')
local NOW_US = time[1] * 1000000 + time[2]
local STABLE_FLOOR = NOW_US - NOW_US % 2

local function int(number)
  return string.format('%.0f', number)
end

-- The next stable number: one further, and no less than the time, so that none comes back that was lost or forgotten. At maxmemory it
-- needs a write before it that takes no memory: then Redis lets the others of the script pass.
local function advance()
  local version = redis.call('INCR', VERSION)
  local behind = STABLE_FLOOR - version
  if behind > 0 then
    version = redis.call('INCRBY', VERSION, int(behind))
  end
  return version
end

-- The number, nil if none is remembered.
local function known()
  local value = redis.call('GET', VERSION)
  return value and tonumber(value)
end

-- Remembers the version at least so long, and as long as it runs ahead of the clock; never shortens.
local function keep(version, ms)
  local ahead_ms = math.ceil(math.max(0, version - NOW_US) / 1000)
  local wanted = math.max(ms, ahead_ms) + MARGIN_MS
  if redis.call('PTTL', VERSION) < wanted then
    redis.call('PEXPIRE', VERSION, int(wanted))
  end
end
