-- The requests of @Idempotent methods, in the database that those methods write to.
CREATE TABLE IF NOT EXISTS distlock_txn_request (
  id VARCHAR(64) PRIMARY KEY,
  name VARCHAR(200) NOT NULL,
  fingerprint VARCHAR(64) NOT NULL,
  result VARCHAR,
  expires_at TIMESTAMP WITH TIME ZONE NOT NULL
);
CREATE INDEX IF NOT EXISTS distlock_txn_request_expiry ON distlock_txn_request (expires_at);
