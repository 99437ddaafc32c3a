package io.distlock.messages;

class KafkaSharedOutboxIT extends SharedOutboxContract {

    @Override
    TestBroker startBroker(String cluster) {
        return new TestKafka();
    }
}
