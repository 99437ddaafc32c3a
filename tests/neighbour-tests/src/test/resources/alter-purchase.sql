--liquibase formatted sql

--changeset tests:1
ALTER TABLE purchase ADD COLUMN note INT;
