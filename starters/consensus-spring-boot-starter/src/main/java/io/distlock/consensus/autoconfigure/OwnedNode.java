package io.distlock.consensus.autoconfigure;

import io.distlock.consensus.paxos.Reply;
import io.distlock.consensus.paxos.Request;
import io.distlock.consensus.spi.AcceptorNode;
import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * An acceptor together with the client that was created for it.
 *
 * @param afterClose closes the client, or begins to close it in the background
 */
public record OwnedNode(AcceptorNode node, Runnable afterClose) implements AcceptorNode {

    @Override
    public String name() {
        return node.name();
    }

    @Override
    public CompletionStage<Reply> send(Request request) {
        return node.send(request);
    }

    @Override
    public List<String> warnings() {
        return node.warnings();
    }

    @Override
    public void close() {
        node.close();
        afterClose.run();
    }
}
