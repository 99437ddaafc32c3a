package io.distlock.spring.jdbc;

/** Marks a proxy that connects to the same database as its target. */
public interface TransparentDataSource {}
