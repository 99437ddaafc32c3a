package io.distlock.benchmarks.messages;

import io.distlock.devservers.PostgresNode;

/** Starts the applications of the contenders, each with its own database. Thread-safe. */
final class Shops {

    private final PostgresNode postgres;
    private final Broker broker;

    Shops(PostgresNode postgres, Broker broker) {
        this.postgres = postgres;
        this.broker = broker;
        for (Contender contender : Contender.values()) {
            postgres.createDatabase(contender.database());
        }
    }

    Shop withNearBroker(Contender contender) {
        return delivering(contender, broker.near());
    }

    Shop withFarBroker(Contender contender) {
        return delivering(contender, broker.far());
    }

    /** Returns an application that can only store events. */
    Shop withoutBroker(Contender contender) {
        return start(contender, broker.unavailable(), "spring.kafka.producer.properties.max.block.ms=0");
    }

    private Shop delivering(Contender contender, String address) {
        Shop shop = start(contender, address);
        shop.resumeDelivery();
        return shop;
    }

    private Shop start(Contender contender, String address, String... properties) {
        return new Shop(
                contender,
                contender
                        .application()
                        .properties(
                                "spring.datasource.url=" + postgres.jdbcUrl(contender.database()),
                                "spring.datasource.username=" + postgres.username(),
                                "spring.kafka.bootstrap-servers=" + address)
                        .properties(properties)
                        .run());
    }
}
