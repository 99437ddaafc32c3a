package io.distlock.dubbo;

import java.util.concurrent.CompletableFuture;
import org.apache.dubbo.common.stream.StreamObserver;

/** The Dubbo service of {@link DubboCallsIT}. Each application exports it in a group of its own name. */
public interface Ledger {

    void write(String id);

    void write(String id, String other);

    int count(String id);

    void fail();

    void writeAndFail(String id);

    void writeAndWait(String id);

    void writeAndCallAccount(String id);

    void callAccountOutsideTransaction(String id);

    void respondAsynchronously(String id);

    CompletableFuture<String> writeLater(String id);

    void writeAndStream(String id, StreamObserver<String> responses);
}
