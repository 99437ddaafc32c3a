package io.distlock.documentation.snippet.order;

record Order(long id, String customer, String item, int quantity, int amount) {}
