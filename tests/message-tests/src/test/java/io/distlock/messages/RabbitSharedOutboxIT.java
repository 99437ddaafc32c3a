package io.distlock.messages;

class RabbitSharedOutboxIT extends SharedOutboxContract {

    @Override
    TestBroker startBroker(String cluster) {
        return new TestRabbit(cluster);
    }
}
