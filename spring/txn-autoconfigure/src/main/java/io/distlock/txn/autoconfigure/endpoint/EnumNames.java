package io.distlock.txn.autoconfigure.endpoint;

import java.util.Locale;

/** Names of constants as the endpoint spells them: {@code ROLLING_BACK} is {@code rolling-back}. */
final class EnumNames {

    private EnumNames() {}

    static String of(Enum<?> constant) {
        return of(constant.name());
    }

    static String of(String constant) {
        return constant.toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
