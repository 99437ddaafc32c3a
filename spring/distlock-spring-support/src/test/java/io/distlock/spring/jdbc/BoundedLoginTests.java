package io.distlock.spring.jdbc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.sql.DataSource;
import org.junit.jupiter.api.Test;

class BoundedLoginTests {

    private static final Duration LIMIT = Duration.ofMinutes(2);

    @Test
    void silentLoginIsAbandonedAndItsLateConnectionClosed() {
        Semaphore handshake = new Semaphore(0);
        AtomicBoolean closed = new AtomicBoolean();
        DataSource silent = fake(DataSource.class, () -> {
            handshake.acquire();
            return fake(Connection.class, () -> closed.getAndSet(true));
        });

        assertThatThrownBy(new BoundedLogin(silent, Duration.ofMillis(50))::getConnection)
                .hasMessageContaining("did not complete the login within 50 ms");
        handshake.release();

        await().atMost(LIMIT).untilTrue(closed);
    }

    @Test
    void rejectedLoginKeepsTheDriversException() {
        SQLException rejection = new SQLException("Access denied", "28000");
        DataSource rejecting = fake(DataSource.class, () -> {
            throw rejection;
        });

        assertThatThrownBy(() -> new BoundedLogin(rejecting, LIMIT).getConnection("shop", "wrong"))
                .isSameAs(rejection);
    }

    @Test
    void loginTimeoutDoesNotReachTheSharedDataSource() {
        BoundedLogin login = new BoundedLogin(
                fake(DataSource.class, () -> {
                    throw new AssertionError("called");
                }),
                LIMIT);

        login.setLoginTimeout(3);

        assertThat(login.getLoginTimeout()).isEqualTo(3);
    }

    private static <T> T fake(Class<T> type, Callable<?> anyMethod) {
        return type.cast(Proxy.newProxyInstance(
                BoundedLoginTests.class.getClassLoader(),
                new Class<?>[] {type},
                (proxy, method, arguments) -> anyMethod.call()));
    }
}
