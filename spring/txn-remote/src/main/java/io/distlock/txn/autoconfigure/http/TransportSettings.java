package io.distlock.txn.autoconfigure.http;

import java.time.Duration;
import org.jspecify.annotations.Nullable;
import org.springframework.boot.ssl.SslBundle;

/** The settings of a client that a target can override. A missing one is {@code null}. */
public record TransportSettings(
        @Nullable Duration connectTimeout, @Nullable Duration readTimeout, @Nullable SslBundle sslBundle) {

    TransportSettings orElse(TransportSettings other) {
        return new TransportSettings(
                connectTimeout != null ? connectTimeout : other.connectTimeout,
                readTimeout != null ? readTimeout : other.readTimeout,
                sslBundle != null ? sslBundle : other.sslBundle);
    }
}
