package io.distlock.lock.autoconfigure.redis;

import io.distlock.spring.ReloadingSslBundle;
import io.lettuce.core.SslOptions;
import io.netty.handler.ssl.SslContextBuilder;
import java.io.IOException;
import java.security.GeneralSecurityException;
import org.springframework.boot.ssl.SslBundle;

/**
 * The application's TLS options, with the certificates of a bundle once that has been updated. Lettuce builds a context for each
 * connection. This is a subclass because {@link SslOptions.Builder#sslContext} would replace the application's own customizer. Thread-safe.
 */
final class RenewedSslOptions extends SslOptions {

    private final SslOptions original;
    private final ReloadingSslBundle bundle;

    RenewedSslOptions(SslOptions original, ReloadingSslBundle bundle) {
        super(original);
        this.original = original;
        this.bundle = bundle;
    }

    @Override
    public SslContextBuilder createSslContextBuilder() throws IOException, GeneralSecurityException {
        SslContextBuilder context = original.createSslContextBuilder();
        SslBundle current = bundle.current();
        return current.equals(bundle.initial())
                ? context
                : context.keyManager(current.getManagers().getKeyManagerFactory())
                        .trustManager(current.getManagers().getTrustManagerFactory());
    }
}
