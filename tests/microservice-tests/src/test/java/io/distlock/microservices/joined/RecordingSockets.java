package io.distlock.microservices.joined;

import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import javax.net.SocketFactory;
import org.slf4j.MDC;

/**
 * Records the requests that PostgreSQL's driver sends for distributed transactions, including those that bypass the pool. Public because
 * the driver instantiates it.
 */
public final class RecordingSockets extends SocketFactory {

    /** The driver then sends the text of every statement. */
    static final String URL_PARAMETERS =
            "?sslmode=disable&prepareThreshold=0&socketFactory=" + RecordingSockets.class.getName();

    /** For each round trip, the first words of its statements. */
    static final List<String> REQUESTS = new CopyOnWriteArrayList<>();

    /** The start of a Query message, or of a Parse message without a name. */
    private static final Pattern STATEMENT = Pattern.compile("(?s)(?:Q\\x00\\x00..|P\\x00\\x00..\\x00)\\s*(\\w+)");

    @Override
    public Socket createSocket() {
        return new Socket() {
            @Override
            public OutputStream getOutputStream() throws IOException {
                return new FilterOutputStream(super.getOutputStream()) {
                    @Override
                    public void write(byte[] bytes, int offset, int length) throws IOException {
                        record(new String(bytes, offset, length, StandardCharsets.ISO_8859_1));
                        out.write(bytes, offset, length);
                    }
                };
            }
        };
    }

    private static void record(String request) {
        String statements = STATEMENT
                .matcher(request)
                .results()
                .map(statement -> statement.group(1).toUpperCase(Locale.ROOT))
                .collect(Collectors.joining(" "));
        if (!statements.isEmpty() && MDC.get("distlock.transaction") != null) {
            REQUESTS.add(statements);
        }
    }

    @Override
    public Socket createSocket(String host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(String host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port) {
        throw new UnsupportedOperationException();
    }

    @Override
    public Socket createSocket(InetAddress host, int port, InetAddress localHost, int localPort) {
        throw new UnsupportedOperationException();
    }
}
