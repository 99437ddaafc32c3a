-- Every database gets all tables, and each service uses its own. distlock creates its tables itself.
CREATE TABLE purchase (id bigint PRIMARY KEY, sku int NOT NULL, customer int NOT NULL);
CREATE TABLE ledger (id int PRIMARY KEY, free bigint NOT NULL, reserved bigint NOT NULL) WITH (fillfactor = 50);
INSERT INTO ledger SELECT id, 1000000000, 0 FROM generate_series(0, 1024) id;
ANALYZE ledger;

-- The decisions of the hand-written two-phase commit.
CREATE TABLE decision (stock uuid PRIMARY KEY, account uuid NOT NULL);

-- Seata's tables, with their keys and no further index.
CREATE TABLE tcc_fence_log (xid varchar(128), branch_id bigint, action_name varchar(64), status smallint,
  gmt_create timestamp, gmt_modified timestamp, PRIMARY KEY (xid, branch_id));
CREATE TABLE undo_log (id serial PRIMARY KEY, branch_id bigint, xid varchar(128), context varchar(128), rollback_info bytea,
  log_status int, log_created timestamp, log_modified timestamp, UNIQUE (xid, branch_id));
