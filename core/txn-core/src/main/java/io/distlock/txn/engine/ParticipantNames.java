package io.distlock.txn.engine;

import java.util.Comparator;
import java.util.Locale;

/** Compares participant names. Those of services ignore case, because votes and stored decisions keep the spelling of their writer. */
public final class ParticipantNames {

    /** Starts the name of a participant that represents another service. */
    public static final String SERVICE_PREFIX = "http:";

    static final Comparator<String> ORDER =
            Comparator.comparing(name -> name.startsWith(SERVICE_PREFIX) ? name.toLowerCase(Locale.ROOT) : name);

    private ParticipantNames() {}
}
