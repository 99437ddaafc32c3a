-- The requests of @Idempotent methods, in the database that those methods write to. On MySQL and MariaDB.
CREATE TABLE IF NOT EXISTS distlock_txn_request (
  id VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin PRIMARY KEY,
  name VARCHAR(200) CHARACTER SET utf8mb4 NOT NULL,
  fingerprint VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  result MEDIUMTEXT CHARACTER SET ascii COLLATE ascii_bin,
  expires_at DATETIME(6) NOT NULL,
  KEY distlock_txn_request_expiry (expires_at)
) ENGINE = InnoDB;
