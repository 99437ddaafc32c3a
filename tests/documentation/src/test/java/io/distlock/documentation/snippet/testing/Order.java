package io.distlock.documentation.snippet.testing;

record Order(long id, String customer, String item, int quantity, int amount) {}
