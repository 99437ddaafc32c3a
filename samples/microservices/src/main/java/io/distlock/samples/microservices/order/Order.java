package io.distlock.samples.microservices.order;

record Order(long id, String customer, String item, int quantity, int amount) {}
