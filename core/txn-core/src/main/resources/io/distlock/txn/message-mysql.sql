-- Undelivered messages, in the database of distlock_txn_branch. On MySQL and MariaDB.
CREATE TABLE IF NOT EXISTS distlock_txn_message (
  id BIGINT NOT NULL AUTO_INCREMENT PRIMARY KEY,
  lane BIGINT NOT NULL,
  backdated BIGINT NOT NULL,
  participant VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  transaction_id VARCHAR(50) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  branch VARCHAR(32) CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  held BOOLEAN NOT NULL,
  content_length INTEGER NOT NULL,
  content MEDIUMTEXT CHARACTER SET ascii COLLATE ascii_bin NOT NULL,
  created_at DATETIME(6) NOT NULL,
  attempts INTEGER DEFAULT 0 NOT NULL,
  retry_at DATETIME(6),
  last_error TEXT CHARACTER SET utf8mb4 COLLATE utf8mb4_bin,
  KEY distlock_txn_message_lane (lane, backdated, id),
  KEY distlock_txn_message_transaction (transaction_id)
) ENGINE = InnoDB;
-- Which instance of a service delivers which keys.
CREATE TABLE IF NOT EXISTS distlock_txn_relay (
  participant VARCHAR(64) CHARACTER SET ascii COLLATE ascii_bin PRIMARY KEY,
  revision BIGINT NOT NULL,
  members MEDIUMTEXT CHARACTER SET ascii COLLATE ascii_bin NOT NULL
) ENGINE = InnoDB;
