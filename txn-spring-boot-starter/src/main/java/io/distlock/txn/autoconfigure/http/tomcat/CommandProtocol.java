package io.distlock.txn.autoconfigure.http.tomcat;

import org.apache.coyote.http11.Http11NioProtocol;

/** Tomcat's default protocol with a {@link CommandEndpoint}. Public because Tomcat creates it by name. */
public final class CommandProtocol extends Http11NioProtocol {

    public CommandProtocol() {
        super(new CommandEndpoint());
    }

    /** Sets the encoded path prefix of commands, including the context path. */
    void reserveThreadsFor(String path) {
        ((CommandEndpoint) getEndpoint()).reserveThreadsFor(path);
    }
}
